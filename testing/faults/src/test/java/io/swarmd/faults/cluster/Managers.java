package io.swarmd.faults.cluster;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Cluster;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.JoinTokens;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.RaftMemberStatus;
import io.swarmd.api.v1.DescribeReplicaResponse;
import io.swarmd.testtools.CallDeadline;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The managers of one cluster, with the most capable network, disks and clocks that this user can create here. Not thread-safe.
 */
public final class Managers implements AutoCloseable {

  /** Just enough for the log segments and the database. */
  private static final int DISK_MEBIBYTES = 160;

  private final List<ManagerProcess> all = new ArrayList<>();
  private final Network network;
  private final Path sockets;
  private final boolean ownClocks;
  private final BuiltProgram program;

  private Managers(Network network, Path sockets, boolean ownClocks, BuiltProgram program) {
    this.network = network;
    this.sockets = sockets;
    this.ownClocks = ownClocks;
    this.program = program;
  }

  /**
   * Starts this number of managers.
   *
   * @param base directory for state and logs, which is emptied first
   * @param ownClocks whether their clocks can be changed, where that is supported
   */
  public static Managers start(Path base, int count, boolean ownClocks) throws IOException {
    return start(base, count, ownClocks, new BuiltProgram("swarmd"));
  }

  /** Like {@link #start(Path, int, boolean)}, with another version of the program. */
  public static Managers start(Path base, int count, boolean ownClocks, BuiltProgram program) throws IOException {
    return start(base, count, Namespaces.possible() ? Namespaces.create(count) : new Loopback(count), ownClocks, program);
  }

  /** Like {@link #start(Path, int, boolean)}, in a network that other machines may share. */
  public static Managers start(Path base, int count, Network network) throws IOException {
    return start(base, count, network, false, new BuiltProgram("swarmd"));
  }

  private static Managers start(Path base, int count, Network network, boolean ownClocks, BuiltProgram program)
      throws IOException {
    delete(base);
    Files.createDirectories(base);
    boolean privileged = network.canBeCut();
    Managers managers =
        new Managers(network, Files.createTempDirectory("faults"), ownClocks && ProcessClock.possible(), program);
    try {
      managers.launch(base, 0, privileged, List.of());
      managers.awaitMembers();
      List<String> joining =
          List.of("--join-addr", managers.network.address(0), "--join-token", managers.joinTokens().getManager());
      for (int number = 1; number < count; number++) {
        managers.launch(base, number, privileged, joining);
      }
      managers.awaitMembers();
      return managers;
    } catch (RuntimeException | Error failed) {
      managers.close();
      throw failed;
    }
  }

  private void launch(Path base, int number, boolean privileged, List<String> joining) throws IOException {
    Path own = base.resolve("m" + (number + 1));
    Files.createDirectories(own);
    Optional<SmallDisk> disk = privileged
        ? Optional.of(SmallDisk.mount(own.resolve("state"), DISK_MEBIBYTES)) : Optional.empty();
    Optional<ProcessClock> clock = ownClocks
        ? Optional.of(new ProcessClock(own.resolve("clock"))) : Optional.empty();
    ManagerProcess manager = new ManagerProcess(number, base, sockets, network, disk, clock, joining, program);
    all.add(manager);
    manager.launch();
  }

  /** Waits until all managers are reachable members. */
  public void awaitMembers() {
    all.forEach(ManagerProcess::awaitServing);
    Polling.until(all.size() + " managers in the cluster", () -> reachable(all.getFirst()) == all.size());
  }

  public JoinTokens joinTokens() {
    Cluster cluster = control(all.getFirst()).listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0);
    return cluster.getRootCa().getJoinTokens();
  }

  public static ControlGrpc.ControlBlockingStub control(ManagerProcess manager) {
    return ControlGrpc.newBlockingStub(manager.channel()).withInterceptors(new CallDeadline(WAIT_TIMEOUT_SECONDS));
  }

  /** How many managers the leader can reach, as reported by this manager. */
  private static long reachable(ManagerProcess seen) {
    seen.channel().resetConnectBackoff();
    try {
      return control(seen).listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
          .filter(node -> node.getManagerStatus().getReachability() == RaftMemberStatus.Reachability.REACHABLE).count();
    } catch (StatusRuntimeException betweenLeaders) {
      return 0;
    }
  }

  public List<ManagerProcess> all() {
    return List.copyOf(all);
  }

  public Network network() {
    return network;
  }

  /** Waits for a leader. If several consider themselves the leader, the one with the highest term is returned. */
  public ManagerProcess leader() {
    Polling.until("a leader", () -> findLeader().isPresent());
    return findLeader().orElseGet(this::leader);
  }

  private Optional<ManagerProcess> findLeader() {
    record Claim(ManagerProcess manager, long term) {}
    return all.stream()
        .flatMap(manager -> manager.describe(false).map(DescribeReplicaResponse::getLeadingTerm)
            .filter(term -> term > 0).map(term -> new Claim(manager, term)).stream())
        .max(Comparator.comparingLong(Claim::term)).map(Claim::manager);
  }

  /** Returns a random manager except the leader. */
  public ManagerProcess follower(RandomGenerator random) {
    List<ManagerProcess> others = new ArrayList<>(all);
    others.remove(leader());
    return others.get(random.nextInt(others.size()));
  }

  private static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  @Override
  public void close() {
    all.forEach(ManagerProcess::close);
    network.close();
    try {
      delete(sockets);
    } catch (IOException left) {
      throw new IllegalStateException(left);
    }
  }
}
