package io.swarmd.dockerapi.login;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.CheckIdTokenRequest;
import io.swarmd.api.v1.CheckUserCertificateRequest;
import io.swarmd.api.v1.GetLoginProviderRequest;
import io.swarmd.api.v1.IssueUserCertificateRequest;
import io.swarmd.api.v1.IssueUserCertificateResponse;
import io.swarmd.api.v1.LoginGrpc;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.cluster.LoginWatch;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.FrontHandler;
import io.swarmd.dockerapi.http.Limits;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.RequestUser;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.http.Target;
import io.swarmd.http.OutboundClient;
import io.swarmd.model.access.LoginCertificate;
import io.swarmd.proto.AuditReporter;
import io.swarmd.proto.CallingUser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Serves the two unauthenticated routes of {@code swarmctl login}, and identifies users by the certificates that these issue. */
public final class Logins extends Handler.Abstract {

  private static final String PATH = "/swarmd/login";
  private static final String CALL = "swarmctl login";
  private static final int MAX_BODY_BYTES = 100 << 10;
  private static final long TIMEOUT_SECONDS = 25;

  private final Managers managers;
  private final AuditReporter audit;
  private final FrontHandler routes;

  /** @param managers managers whose calls carry no user */
  public Logins(Managers managers, AuditReporter audit) {
    this.managers = managers;
    this.audit = audit;
    this.routes = new FrontHandler(new Routes().get(PATH, call -> provider()).post(PATH, this::issue), Map.of(), Limits.USUAL);
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    if (!Target.of(request).path().equals(PATH)) {
      return false;
    }
    if (request.getLength() > MAX_BODY_BYTES || request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING)) {
      return routes.reject(request, new Failure(413, "a login needs a Content-Length of at most " + MAX_BODY_BYTES), response,
          callback);
    }
    return routes.handle(request, response, callback);
  }

  private LoginGrpc.LoginBlockingStub manager() {
    return LoginGrpc.newBlockingStub(managers.channel().get()).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /** For calls in which the leader may query the provider. */
  private LoginGrpc.LoginBlockingStub managerWithLongTimeout() {
    return manager().withDeadlineAfter(OutboundClient.LEADER_TIMEOUT);
  }

  private Reply provider() {
    try {
      return json(managerWithLongTimeout().getLoginProvider(GetLoginProviderRequest.getDefaultInstance()));
    } catch (StatusRuntimeException rejected) {
      throw failure(rejected);
    }
  }

  private Reply issue(Call call) {
    try {
      IssueUserCertificateResponse issued = managerWithLongTimeout().issueUserCertificate(IssueUserCertificateRequest.newBuilder()
          .setIdToken(call.body().path("idToken").asText()).setCsr(call.body().path("csr").asText())
          .setAccessToken(call.body().path("accessToken").asText()).setNonce(call.body().path("nonce").asText())
          .setRefreshToken(call.body().path("refreshToken").asText()).build());
      audit.loggedIn(issued.getUser().toBuilder().setAddress(call.client()).build(), CALL);
      return json(issued);
    } catch (StatusRuntimeException rejected) {
      Failure failure = failure(rejected);
      if (failure.status() == 401 || failure.status() == 403) {
        audit.rejected((failure.status() == 403 ? userOfToken(call) : CallingUser.UNKNOWN).toBuilder()
            .setAddress(call.client()).build(), CALL, failure.getMessage());
      }
      throw failure;
    }
  }

  /** Identifies a user with a valid token but no role. */
  private User userOfToken(Call call) {
    try {
      return manager().checkIdToken(CheckIdTokenRequest.newBuilder().setIdToken(call.body().path("idToken").asText())
          .setAccessToken(call.body().path("accessToken").asText()).build()).getUser();
    } catch (StatusRuntimeException unanswered) {
      return CallingUser.UNKNOWN;
    }
  }

  private static Reply json(Message result) {
    try {
      return new Reply.File("application/json", Map.of("Cache-Control", "no-store"),
          JsonFormat.printer().print(result).getBytes(StandardCharsets.UTF_8));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  /**
   * Returns the user of a login certificate; empty if the client presents another kind or none. The handshake only proves that
   * the client has the key. The leader verifies the rest for each request.
   *
   * @throws Failure if the certificate is rejected
   */
  public Optional<User> userOf(Request request) {
    Optional<X509Certificate> shown = RequestUser.certificates(request).stream().findFirst().filter(LoginCertificate::isClaimed);
    try {
      return shown.isEmpty() ? Optional.empty() : Optional.of(manager().checkUserCertificate(
          CheckUserCertificateRequest.newBuilder().setCertificate(ByteString.copyFrom(shown.get().getEncoded())).build())
          .toBuilder().setAddress(RequestUser.address(request)).build());
    } catch (StatusRuntimeException rejected) {
      throw failure(rejected);
    } catch (CertificateEncodingException malformed) {
      throw new Failure(401, "the client certificate is malformed");
    }
  }

  /** Closes a connection when its user's login ends. The result stops that. */
  public Runnable closeWithLogin(User user, EndPoint client) {
    return LoginWatch.start(managers, user, client::isOpen, client::close);
  }

  private static Failure failure(StatusRuntimeException rejected) {
    Status status = rejected.getStatus();
    return switch (status.getCode()) {
      case INVALID_ARGUMENT -> new Failure(400, status.getDescription());
      case UNAUTHENTICATED -> new Failure(401, status.getDescription());
      case FAILED_PRECONDITION -> new Failure(404, status.getDescription());
      case UNAVAILABLE, ABORTED -> new Failure(503, String.valueOf(status.getDescription()));
      default -> Failure.of(rejected);
    };
  }
}
