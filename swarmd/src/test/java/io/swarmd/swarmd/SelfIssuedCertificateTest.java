package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Cluster;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Node;
import io.swarmd.identity.Role;
import io.swarmd.identity.authorization.Blacklist;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.NodeChannels;
import io.swarmd.testtools.CallDeadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A former manager still has the CA key in its old store, which lists it as a manager. */
@Tag("longer")
class SelfIssuedCertificateTest {

  private final CertificateAuthority authority = CertificateAuthority.create(Instant.now());
  @TempDir
  private Path base;

  @Test
  void onlyCurrentManagersHaveTheRightsOfOne() throws IOException {
    CertificateFiles files = StoredNode.in(base.resolve("m1")).files();
    files.writeAuthorityKey(authority);
    files.writeRoots(authority.roots());
    try (LocalSwarm swarm = new LocalSwarm(base)) {
      var manager = swarm.start("m1");
      manager.ready().join();
      String worker = swarm.join("w1", "m1", swarm.cluster("m1").getRootCa().getJoinTokens().getWorker()).id();
      assertThat(listNodesAs(swarm, manager.id())).isEqualTo(Status.Code.OK);
      assertThat(listNodesAs(swarm, worker)).isEqualTo(Status.Code.PERMISSION_DENIED);
      assertThat(listNodesAs(swarm, "removed-and-no-longer-blacklisted")).isEqualTo(Status.Code.PERMISSION_DENIED);
    }
  }

  private Status.Code listNodesAs(LocalSwarm swarm, String nodeId) {
    NodeCredentials own = NodeCredentials.issue(authority,
        new NodeSubject(nodeId, Role.MANAGER, swarm.cluster("m1").getId(), true), Duration.ofDays(1), Instant.now());
    ManagedChannel channel = NodeChannels.toManager(new NodeIdentity(own), swarm.address("m1")).build();
    try {
      ControlGrpc.newBlockingStub(channel).withInterceptors(new CallDeadline(20))
          .listNodes(ListNodesRequest.getDefaultInstance());
      return Status.Code.OK;
    } catch (StatusRuntimeException refused) {
      return refused.getStatus().getCode();
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aRemovedManagerStaysBlacklisted() {
    Instant now = Instant.now();
    Cluster cluster = Cluster.getDefaultInstance();
    for (Role role : Role.values()) {
      Node.Builder node = Node.newBuilder().setId(role.name());
      node.getCertificateBuilder().setRole(role.wire()).setCertificate(ByteString.copyFrom(
          NodeCredentials.issue(authority, new NodeSubject(role.name(), role, "c"), Duration.ofDays(90), now).chainPem()));
      cluster = Blacklist.add(cluster, node.build(), now);
    }
    assertThat(Blacklist.withoutStale(cluster, now.plus(Duration.ofDays(365))).getBlacklistedCertificatesMap())
        .containsOnlyKeys("MANAGER");
  }
}
