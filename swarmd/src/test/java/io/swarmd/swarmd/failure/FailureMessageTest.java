package io.swarmd.swarmd.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class FailureMessageTest {

  @Test
  void usesInnermostMeaningfulMessage() {
    assertThat(FailureMessage.of(new CompletionException(new UncheckedIOException(new IOException("no space")))))
        .isEqualTo("no space");
    assertThat(FailureMessage.of(Status.UNAVAILABLE.withDescription("gone").asRuntimeException())).isEqualTo("gone");
    assertThat(FailureMessage.of(new CompletionException(new TimeoutException()))).isEqualTo("no answer in time");
    assertThat(FailureMessage.of(new IllegalStateException())).isEqualTo("java.lang.IllegalStateException");
  }

  @Test
  void reportsCauseOfBrokenConnection() {
    assertThat(FailureMessage.of(Status.UNAVAILABLE.withDescription("io exception")
        .withCause(new ConnectException("Connection refused: /127.0.0.1:1")).asRuntimeException()))
        .isEqualTo("connection refused");
  }

  /** Java's own message is only the path. */
  @Test
  void describesFileErrors() {
    assertThat(FailureMessage.of(new NoSuchFileException("/a"))).isEqualTo("no such file or directory: /a");
    assertThat(FailureMessage.of(new UncheckedIOException(new AccessDeniedException("/a")))).isEqualTo("permission denied: /a");
  }

  @Test
  void isOneLine() {
    assertThat(FailureMessage.of(new IOException("HTTP status code 404\n  missing content-type\n")))
        .isEqualTo("HTTP status code 404 missing content-type");
  }
}
