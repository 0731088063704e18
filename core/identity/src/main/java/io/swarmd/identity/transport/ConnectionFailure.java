package io.swarmd.identity.transport;

import io.grpc.Status;
import io.swarmd.loop.FailureCause;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Explains in one plain line why a call got no response: gRPC's own text for a broken connection is not helpful. Pure. */
public final class ConnectionFailure {

  private static final String UNREACHED = "cannot reach ";
  private static final String LATE = " did not answer in time";
  private static final String CLOSED = "the connection was closed";
  /** The texts of gRPC and Netty for a connection that ended. */
  private static final Pattern OF_LIBRARY = Pattern.compile(
      "io exception|Network closed for unknown reason|Connection closed .*|.*GOAWAY.*|.*HTTP/2 error code.*|.*RST_STREAM.*");
  private static final Pattern FOREIGN = Pattern.compile(".*(UNKNOWN_CA|BAD_CERTIFICATE|VERIFY_FAILED|certification path).*");

  private ConnectionFailure() {}

  /**
   * The status with a text that names the server, if gRPC created the status; one that the server sent stays unchanged.
   *
   * @param other the server, such as {@code the manager at 192.0.2.1:4242}
   */
  public static Status named(String other, Status status) {
    String text = Optional.ofNullable(status.getDescription()).orElse("");
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED -> text.endsWith(LATE) ? status : status.withDescription(other + LATE);
      case UNAVAILABLE -> !isNamed(text)
          && (text.isEmpty() || status.getCause() != null || OF_LIBRARY.matcher(text).matches())
          ? status.withDescription(UNREACHED + other + ": " + reason(status)) : status;
      default -> status;
    };
  }

  private static boolean isNamed(String text) {
    return text.startsWith(UNREACHED) || text.endsWith(LATE);
  }

  /** The known reason for the connection's failure; otherwise the status's own text, or its code. */
  public static String reason(Status status) {
    String text = firstLine(status.getDescription(), status.getCode().toString());
    if (isNamed(text)) {
      return text;
    }
    Optional<String> clock = clockProblem(status);
    if (clock.isPresent()) {
      return "TLS handshake failed: " + clock.get();
    }
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      Optional<String> known = known(cause);
      if (known.isPresent()) {
        return known.get();
      }
    }
    return status.getCause() instanceof IOException || OF_LIBRARY.matcher(text).matches() ? CLOSED : text;
  }

  /** Present if this machine has rejected the dates in the server's certificate. */
  public static Optional<String> clockProblem(Status status) {
    return FailureCause.chain(status.getCause())
        .filter(cause -> cause instanceof CertificateExpiredException || cause instanceof CertificateNotYetValidException)
        .findFirst().map(cause -> "by this machine's clock, the manager's certificate "
            + (cause instanceof CertificateExpiredException ? "has expired" : "is not valid yet") + ": check both clocks");
  }

  private static Optional<String> known(Throwable cause) {
    return switch (cause) {
      case UnknownHostException unknown -> Optional.of("the host name is not known");
      case NoRouteToHostException unreachable -> Optional.of("no route to host");
      case ConnectException refused -> Optional.of(refusal(firstLine(refused.getMessage(), "")));
      case SSLException handshake -> Optional.of("TLS handshake failed: " + handshake(firstLine(handshake.getMessage(), CLOSED)));
      default -> Optional.empty();
    };
  }

  private static String refusal(String text) {
    return text.contains("timed out") ? "the host does not respond"
        : text.contains("unreachable") ? "no route to host" : "connection refused";
  }

  private static String handshake(String text) {
    return text.contains("EXPIRED") ? "a certificate has expired"
        : FOREIGN.matcher(text).matches() ? "the peers belong to different swarms"
        : text.contains("not an SSL/TLS record") ? "the server does not speak TLS" : text;
  }

  /** @param text may be null */
  private static String firstLine(String text, String unsaid) {
    return Optional.ofNullable(text).flatMap(said -> said.lines().findFirst()).filter(line -> !line.isBlank())
        .orElse(unsaid);
  }
}
