package io.swarmd.swarmd.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.LeaveRequest;
import io.swarmd.api.LeaveResponse;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListNodesResponse;
import io.swarmd.api.ManagerStatus;
import io.swarmd.api.Node;
import io.swarmd.api.RaftMemberStatus.Reachability;
import io.swarmd.api.RaftMembershipGrpc;
import io.swarmd.identity.Role;
import io.swarmd.identity.authorization.Authorization;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.RemoteApi;
import io.swarmd.loop.Environment;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.raftstore.sealing.StoredKeyRing;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The damaged manager m1 knows only the follower m3. */
class StoreRepairsTest {

  private static final IOException FAULT = new IOException("rolled back");

  private final CertificateAuthority authority = CertificateAuthority.create(Instant.now());
  private final List<Long> removed = new CopyOnWriteArrayList<>();
  private volatile boolean losesResponse;
  private Server leader;
  private Server follower;
  private StoreRepairs repairs;
  @TempDir
  private Path directory;

  @BeforeEach
  void start() throws IOException {
    leader = serve("m2", Reachability.UNREACHABLE);
    follower = serve("m3", Reachability.REACHABLE);
    Files.writeString(Files.createDirectory(directory.resolve("raft")).resolve("log"), "writes");
    Environment environment = new SimulatedEnvironment(1);
    KnownManagers known = new KnownManagers(environment.random(), List.of(new KnownManager("m3", address(follower))), _ -> { });
    repairs = new StoreRepairs(environment, new RaftDirectories(directory), new StoredKeyRing(new CertificateFiles(directory)),
        identity("m1"), known, () -> "", () -> false);
  }

  @AfterEach
  void stop() {
    leader.shutdownNow();
    follower.shutdownNow();
  }

  @Test
  void asksTheLeaderWhomItReaches() throws IOException {
    assertThat(repairs.rejoin(FAULT)).isPresent();
    assertThat(removed).containsExactly(1L);
    assertThat(directory).isDirectoryRecursivelyContaining("glob:**/raft-damaged-*/log");
    assertThat(repairs.interrupted()).isEmpty();
  }

  @Test
  void remembersARemovalWithoutAResponse() throws IOException {
    losesResponse = true;
    assertThat(repairs.rejoin(FAULT)).isEmpty();
    assertThat(repairs.interrupted()).map(Throwable::getMessage).contains("rolled back");
  }

  private NodeIdentity identity(String id) {
    return new NodeIdentity(
        NodeCredentials.issue(authority, new NodeSubject(id, Role.MANAGER, "cluster"), Duration.ofHours(2), Instant.now()));
  }

  private static String address(Server server) {
    return "127.0.0.1:" + server.getPort();
  }

  private Node manager(int number, Reachability reachability) {
    return Node.newBuilder().setId("m" + number).setManagerStatus(ManagerStatus.newBuilder().setRaftId(number)
        .setReachability(reachability).setLeader(number == 2).setAddr(number == 2 ? address(leader) : "")).build();
  }

  private Server serve(String id, Reachability ofDamaged) throws IOException {
    var control = new ControlGrpc.ControlImplBase() {
      @Override
      public void listNodes(ListNodesRequest request, StreamObserver<ListNodesResponse> response) {
        response.onNext(ListNodesResponse.newBuilder().addNodes(manager(1, ofDamaged))
            .addNodes(manager(2, Reachability.REACHABLE)).addNodes(manager(3, Reachability.REACHABLE)).build());
        response.onCompleted();
      }
    };
    var membership = new RaftMembershipGrpc.RaftMembershipImplBase() {
      @Override
      public void leave(LeaveRequest request, StreamObserver<LeaveResponse> response) {
        removed.add(request.getNode().getRaftId());
        if (losesResponse) {
          response.onError(Status.UNAVAILABLE.asRuntimeException());
          return;
        }
        response.onNext(LeaveResponse.getDefaultInstance());
        response.onCompleted();
      }
    };
    return RemoteApi.builder(new InetSocketAddress("127.0.0.1", 0), identity(id),
        Authorization.remote(() -> "cluster", _ -> false)).addService(control).addService(membership).build().start();
  }
}
