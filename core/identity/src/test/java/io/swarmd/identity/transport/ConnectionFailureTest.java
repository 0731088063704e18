package io.swarmd.identity.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class ConnectionFailureTest {

  private static String because(Throwable cause) {
    return ConnectionFailure.reason(Status.UNAVAILABLE.withCause(cause));
  }

  @Test
  void theCausesMessageIsReportedInOneLine() {
    assertThat(because(new SSLException("bad certificate\nmore of it")))
        .isEqualTo("TLS handshake failed: bad certificate");
    assertThat(ConnectionFailure.reason(Status.UNAVAILABLE.withDescription("io exception")))
        .isEqualTo("the connection was closed");
  }

  @Test
  void aCauseThatSaysNothingIsDescribed() {
    assertThat(because(new SSLException((String) null))).isEqualTo("TLS handshake failed: the connection was closed");
    assertThat(because(new ConnectException())).isEqualTo("connection refused");
    assertThat(ConnectionFailure.reason(Status.UNAVAILABLE)).isEqualTo("UNAVAILABLE");
  }

  /** The text is shown to users on other machines, who know neither gRPC nor the server that it has called. */
  @Test
  void whoeverDoesNotAnswerIsNamed() {
    assertThat(named(Status.DEADLINE_EXCEEDED.withDescription(
        "CallOptions deadline exceeded after 19.999950125s. Name resolution delay 0.000000000 seconds.")))
        .isEqualTo("the manager at a:1 did not answer in time");
    assertThat(named(Status.UNAVAILABLE.withDescription("io exception").withCause(
        new ConnectException("Connection refused: /192.0.2.1:1"))))
        .isEqualTo("cannot reach the manager at a:1: connection refused");
    assertThat(named(Status.UNAVAILABLE.withDescription("io exception")
        .withCause(new NoRouteToHostException("No route to host"))))
        .isEqualTo("cannot reach the manager at a:1: no route to host");
    assertThat(named(Status.UNAVAILABLE.withDescription("Network closed for unknown reason")))
        .isEqualTo("cannot reach the manager at a:1: the connection was closed");
  }

  @Test
  void whatWasAnsweredStaysAsItIs() {
    assertThat(named(Status.UNAVAILABLE.withDescription("the leader has changed"))).isEqualTo("the leader has changed");
    assertThat(named(Status.NOT_FOUND.withDescription("deadline x not found"))).isEqualTo("deadline x not found");
  }

  private static String named(Status status) {
    Status first = ConnectionFailure.named("the manager at a:1", status);
    assertThat(ConnectionFailure.reason(ConnectionFailure.named("this node's manager", first))).as("passed on")
        .isEqualTo(first.getDescription());
    return first.getDescription();
  }
}
