package io.swarmd.swarmd.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.Certificate;
import io.swarmd.api.IssuanceStatus;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.join.TrustedRoots;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.loop.SimulatedEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentEventHandlerTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final CertificateAuthority authority = CertificateAuthority.create(environment.now());
  private final List<Optional<Role>> renewals = new ArrayList<>();

  private AgentEventHandler reader(Role certificate) {
    return reader(certificate, Path.of("unused"));
  }

  private AgentEventHandler reader(Role certificate, Path certificates) {
    NodeIdentity identity = new NodeIdentity(NodeCredentials.issue(authority,
        new NodeSubject("node", certificate, "cluster"), Duration.ofHours(2), environment.now()));
    return new AgentEventHandler(environment, environment.newLoop("node"), identity,
        new TrustedRoots(identity, new CertificateFiles(certificates)),
        new KnownManagers(environment.random(), List.of(), managers -> { }), renewals::add, failure -> { },
        hasPolicy -> { });
  }

  private static Optional<Node> node(NodeRole role, NodeRole desired) {
    return Optional.of(Node.newBuilder().setRole(role).setSpec(NodeSpec.newBuilder().setDesiredRole(desired)).build());
  }

  @Test
  @Tag("identity-35")
  void aRoleThatChangesAloneRenewsNothing() {
    AgentEventHandler reader = reader(Role.MANAGER);
    reader.changed(node(NodeRole.WORKER, NodeRole.MANAGER), Optional.empty());
    reader.changed(node(NodeRole.MANAGER, NodeRole.MANAGER), Optional.empty());
    reader.changed(node(NodeRole.WORKER, NodeRole.MANAGER), Optional.empty());
    assertThat(renewals).isEmpty();
  }

  @Test
  void rootsThatCannotBeSavedAreTriedAgain(@TempDir Path directory) throws IOException {
    Path certificates = Files.createFile(directory.resolve("certificates"));
    ByteString both = ByteString.copyFrom(authority.roots().bundle())
        .concat(ByteString.copyFrom(CertificateAuthority.create(environment.now()).roots().bundle()));
    reader(Role.WORKER, certificates).changed(Optional.empty(), Optional.of(both));
    environment.runFor(Duration.ofMinutes(1));

    Files.delete(certificates);
    environment.runFor(Duration.ofSeconds(11));

    assertThat(certificates.resolve("swarm-root-ca.crt")).hasBinaryContent(both.toByteArray());
  }

  @Test
  void aDesiredRoleRenewsOnce() {
    AgentEventHandler reader = reader(Role.WORKER);
    reader.changed(node(NodeRole.WORKER, NodeRole.MANAGER), Optional.empty());
    reader.changed(node(NodeRole.WORKER, NodeRole.MANAGER), Optional.empty());
    assertThat(renewals).containsExactly(Optional.of(Role.MANAGER));
  }

  @Test
  void itIsAskedAgainOnceTheManagersHaveTakenTheRoleOver() {
    AgentEventHandler reader = reader(Role.MANAGER);
    reader.changed(node(NodeRole.MANAGER, NodeRole.WORKER), Optional.empty());
    reader.changed(node(NodeRole.WORKER, NodeRole.WORKER), Optional.empty());
    reader.changed(node(NodeRole.WORKER, NodeRole.WORKER), Optional.empty());
    assertThat(renewals).containsExactly(Optional.of(Role.WORKER), Optional.of(Role.WORKER));
  }

  @Test
  void theManagersRequestRenewsInTheDesiredRole() {
    Node asked = node(NodeRole.WORKER, NodeRole.WORKER).orElseThrow().toBuilder()
        .setCertificate(Certificate.newBuilder()
            .setStatus(IssuanceStatus.newBuilder().setState(IssuanceStatus.State.ROTATE))).build();
    reader(Role.WORKER).changed(Optional.of(asked), Optional.empty());
    assertThat(renewals).containsExactly(Optional.of(Role.WORKER));
  }
}
