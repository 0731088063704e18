package io.swarmd.swarmd.flags;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class SecretFileTest {

  @TempDir
  private Path directory;

  private List<String> warnings(String permissions, String content) throws IOException {
    Path file = Files.writeString(directory.resolve("secret"), content);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    Logger log = (Logger) LoggerFactory.getLogger(SecretFile.class);
    ListAppender<ILoggingEvent> written = new ListAppender<>();
    written.start();
    log.addAppender(written);
    try {
      ConfigurationFile.prependTo(file, List.of());
    } finally {
      log.detachAppender(written);
    }
    // Other tests write to the same logger at the same time.
    return List.copyOf(written.list).stream().map(ILoggingEvent::getFormattedMessage)
        .filter(message -> message.contains(directory.toString())).toList();
  }

  @Test
  void warnsOfTokenInWorldReadableConfigFile() throws IOException {
    assertThat(warnings("rw-r--r--", "--join-token SWMTKN-1-a\n")).singleElement().asString()
        .startsWith("--config-file: everybody on this machine can read " + directory);
    assertThat(warnings("rw-r-----", "--join-token SWMTKN-1-a\n")).isEmpty();
    assertThat(warnings("rw-r--r--", "--log-level info\n")).isEmpty();
  }
}
