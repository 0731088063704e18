package io.swarmd.swarmd.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.swarmd.api.Extension;
import io.swarmd.api.v1.PolicyEnforcementGrpc;
import io.swarmd.api.v1.ReplicaGrpc;
import io.swarmd.identity.Role;
import io.swarmd.identity.authorization.Authorization;
import io.swarmd.identity.boringssl.BoringSsl;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.RemoteApi;
import io.swarmd.model.release.Release;
import io.swarmd.store.release.SwarmRelease;
import io.swarmd.store.state.StoreState;
import io.swarmd.testtools.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The servers have the services by which each kind of manager is known. {@code LargerStepSoakTest} runs real releases. */
class ReleaseCheckTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  static {
    BoringSsl.use();
  }

  private final CertificateAuthority authority = CertificateAuthority.create(Instant.now());
  private final BindableService replica = new ReplicaGrpc.ReplicaImplBase() {};
  private final List<Server> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(Server::shutdownNow);
  }

  private String serve(CertificateAuthority issuer, BindableService... services) throws IOException {
    NodeCredentials self = NodeCredentials.issue(issuer, new NodeSubject("m1", Role.MANAGER, "c1"),
        CertificateAuthority.DEFAULT_EXPIRY, Instant.now());
    NettyServerBuilder server = RemoteApi.builder(new InetSocketAddress("127.0.0.1", 0), new NodeIdentity(self),
        Authorization.remote(() -> "c1", _ -> false));
    List.of(services).forEach(server::addService);
    servers.add(server.build().start());
    return "127.0.0.1:" + servers.getLast().getPort();
  }

  private String stating(int stepsAhead) throws IOException {
    return serve(authority, new ReleaseService(new Release(Release.CURRENT.number() + stepsAhead)));
  }

  private CompletableFuture<Void> check(String... addresses) {
    return new ReleaseCheck(authority.roots(), TIMEOUT).require(List.of(addresses));
  }

  private void assertRefused(String message, String... addresses) {
    assertThat(check(addresses)).failsWithin(TIMEOUT).withThrowableOfType(ExecutionException.class).havingCause()
        .isInstanceOf(LargerStepException.class).withMessage(message);
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 1})
  void aManagerWithinOneReleasePasses(int stepsAhead) throws IOException {
    assertThat(check(stating(stepsAhead))).succeedsWithin(TIMEOUT);
  }

  @Test
  void aManagerTwoReleasesAheadNamesItsRelease() throws IOException {
    String address = stating(2);
    Release theirs = new Release(Release.CURRENT.number() + 2);
    assertRefused("the manager at " + address + " runs " + theirs + ", which is more than one release after " + Release.CURRENT
        + ": install " + theirs + " on this node and reboot it", address);
  }

  @Test
  void oneManagerBefore07IsRefusedAmongCurrentOnes() throws IOException {
    String address = serve(authority, replica);
    assertRefused("the manager at " + address + " runs 0.6 or earlier, and " + new Release(6).largerStepAdvice().orElseThrow(),
        stating(0), address);
  }

  @Test
  void aManagerOf07Passes() throws IOException {
    assertThat(check(serve(authority, replica, new PolicyEnforcementGrpc.PolicyEnforcementImplBase() {})))
        .succeedsWithin(TIMEOUT);
  }

  @Test
  void managersOfDockerAndOfAnotherSwarmProveNothing() throws IOException {
    assertThat(check(serve(authority), serve(CertificateAuthority.create(Instant.now()), replica))).succeedsWithin(TIMEOUT);
  }

  @Test
  void stoppedManagersAndInvalidAddressesAreNotAwaited() throws IOException {
    assertThat(check("127.0.0.1:" + Ports.free(), "no host:1")).succeedsWithin(TIMEOUT.dividedBy(2));
  }

  @Test
  void aFrozenManagerIsAwaitedUntilTheTimeout() throws IOException {
    try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      ReleaseCheck check = new ReleaseCheck(authority.roots(), Duration.ofMillis(50));
      assertThat(check.require(List.of("127.0.0.1:" + frozen.getLocalPort()))).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void aManagerDoesNotStartOnTheStateOfALaterRelease() {
    Release next = new Release(Release.CURRENT.number() + 1);
    Extension.Builder raised = SwarmRelease.current().toBuilder();
    raised.getAnnotationsBuilder().putLabels("release", Integer.toString(next.number()));

    ReleaseCheck.requireSwarmsRelease(StoreState.of(SwarmRelease.current()));
    assertThatThrownBy(() -> ReleaseCheck.requireSwarmsRelease(StoreState.of(raised.build())))
        .isInstanceOf(LargerStepException.class).hasMessageStartingWith("this swarm was upgraded to " + next);
  }
}
