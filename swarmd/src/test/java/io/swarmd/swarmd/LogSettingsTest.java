package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.swarmd.swarmd.LogSettings.LogfmtLayout;
import java.time.Instant;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.junit.jupiter.api.Test;

class LogSettingsTest {

  private static LoggingEvent event(String logger, String message, Throwable thrown) {
    LoggingEvent event = new LoggingEvent("", new LoggerContext().getLogger(logger), Level.ERROR, message, thrown, null);
    event.setInstant(Instant.EPOCH);
    return event;
  }

  private static String line(LoggingEvent event) {
    LogfmtLayout layout = new LogfmtLayout();
    layout.start();
    return layout.doLayout(event);
  }

  @Test
  void libraryLinesShowTheLibrarysPurpose() {
    assertThat(line(event("org.apache.ratis.server.RaftServer$Division", "a1: caught", new IllegalStateException("full"))))
        .isEqualTo("time=\"1970-01-01T00:00:00Z\" level=error msg=\"Raft library: a1: caught\" error=\"full\""
            + " module=RaftServer$Division\n");
  }

  @Test
  void ownLinesAreUnchanged() {
    assertThat(line(event("io.swarmd.dispatcher.Dispatcher", "ready", null)))
        .isEqualTo("time=\"1970-01-01T00:00:00Z\" level=error msg=\"ready\" module=dispatcher\n");
  }

  @Test
  void aCallToAStoppingManagerIsNoError() {
    String logger = "org.apache.ratis.server.RaftServer$Division";
    assertThat(LogSettings.shouldLog(event(logger, "Failed", new ServerNotReadyException("CLOSING")))).isFalse();
    assertThat(LogSettings.shouldLog(event(logger, "Failed", new IllegalStateException("CLOSING")))).isTrue();
  }
}
