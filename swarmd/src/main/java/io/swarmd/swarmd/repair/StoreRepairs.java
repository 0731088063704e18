package io.swarmd.swarmd.repair;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.LeaveRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ManagerStatus;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.RaftMember;
import io.swarmd.api.RaftMembershipGrpc;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.NodeChannels;
import io.swarmd.loop.Environment;
import io.swarmd.raftstore.SalvagedStore;
import io.swarmd.raftstore.consistency.DivergedStateException;
import io.swarmd.raftstore.sealing.KeyRing;
import io.swarmd.raftstore.sealing.SealException;
import io.swarmd.raftstore.sealing.StoredKeyRing;
import io.swarmd.raftstore.transport.PeerId;
import io.swarmd.store.entry.EntryFormatException;
import io.swarmd.swarmd.failure.FailureMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs this node's store (docs/internals/store.md, "Repair"). It uses only calls that leaders of every release know.
 *
 * @param address where other managers reach this one
 * @param forced whether the operator has asked for a new cluster, and so accepts a loss
 */
public record StoreRepairs(Environment environment, RaftDirectories directories, StoredKeyRing keys, NodeIdentity identity,
    KnownManagers managers, Supplier<String> address, BooleanSupplier forced) implements Repairs {
  private static final Logger log = LoggerFactory.getLogger(StoreRepairs.class);
  private static final int TIMEOUT_SECONDS = 5;

  @Override
  public Optional<String> rebuild(IOException fault) throws IOException {
    Optional<Path> missing = keys.missingFile();
    if (missing.isPresent()) {
      throw new UnrepairableStoreException(missing.get() + " is missing, so its store cannot be repaired: restore that file. Or "
          + "stop swarmd, empty its state directory and join again; then demote and remove node " + nodeId());
    }
    if (fault instanceof DivergedStateException) {
      return Optional.empty();
    }
    Optional<SalvagedStore> salvaged = salvage();
    if (salvaged.isPresent() && (forced.getAsBoolean() || isSoleAndComplete(salvaged.get()))) {
      return Optional.of(replaceWith(salvaged.get()));
    }
    if (knowsOtherManagers()) {
      return Optional.empty();
    }
    String alternative = salvaged.map(store -> ", or start it once with --force-new-cluster to continue without "
        + store.loss().orElse("the other managers")).orElse("");
    throw new UnrepairableStoreException(fault.getMessage() + "; this manager knows no other to repair it from: "
        + directories.backupAdvice() + alternative + " (docs/operate/recovery.md)");
  }

  private boolean isSoleAndComplete(SalvagedStore store) {
    return store.loss().isEmpty() && store.isSoleManager(nodeId());
  }

  private Optional<SalvagedStore> salvage() throws IOException {
    try {
      Optional<KeyRing> ring = keys.load();
      if (ring.isEmpty()) {
        return Optional.empty();
      }
      return Optional.of(new SalvagedStore(directories.current(), identity.current().organization(), ring.get()))
          .filter(SalvagedStore::hasCluster);
    } catch (IdentityException | SealException | EntryFormatException unreadable) {
      log.info("the damaged store cannot be read: {}", unreadable.getMessage());
      return Optional.empty();
    }
  }

  private String replaceWith(SalvagedStore store) throws IOException {
    directories.finishRebuild();
    PeerId member = new PeerId(environment.random().nextLong(1, Long.MAX_VALUE), nodeId());
    store.rebuild(directories.rebuilt(), member, address.get(), forced.getAsBoolean());
    directories.copyHistory();
    String kept = setAside();
    directories.finishRebuild();
    return "rebuilt without " + store.loss().orElse("loss") + kept;
  }

  @Override
  public Optional<String> rejoin(IOException fault) throws IOException {
    if (fault instanceof DivergedStateException diverged && !managers.all().contains(diverged.leader())) {
      managers.learn(Stream.concat(managers.all().stream(), Stream.of(diverged.leader())).toList());
    }
    if (!knowsOtherManagers()) {
      return Optional.empty();
    }
    KnownManager manager = managers.select(Set.of(nodeId()));
    try {
      // A follower answers this call itself, and lists every member as reachable.
      Optional<ManagerStatus> leader = call(manager.address(), StoreRepairs::listManagers).stream().map(Node::getManagerStatus)
          .filter(ManagerStatus::getLeader).findFirst();
      if (leader.isPresent() && leave(leader.get().getAddr(), fault)) {
        return Optional.of("replaced from the other managers" + setAside());
      }
    } catch (StatusRuntimeException failure) {
      log.debug("the store cannot be repaired yet: {}", FailureMessage.of(failure));
      managers.failed(manager);
    }
    return Optional.empty();
  }

  private <T> T call(String manager, Function<ManagedChannel, T> request) {
    ManagedChannel channel = NodeChannels.toManager(identity, manager).build();
    try {
      return request.apply(channel);
    } finally {
      channel.shutdownNow();
    }
  }

  private static List<Node> listManagers(ManagedChannel channel) {
    ListNodesRequest.Filters filters = ListNodesRequest.Filters.newBuilder().addRoles(NodeRole.MANAGER).build();
    return ControlGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .listNodes(ListNodesRequest.newBuilder().setFilters(filters).build()).getNodesList();
  }

  /** The leader checks the quorum again, and the removal succeeds only if a majority commits it. */
  private boolean leave(String leader, IOException fault) throws IOException {
    List<Node> nodes = call(leader, StoreRepairs::listManagers);
    if (!MajorityRule.allowsRepair(nodes, nodeId())) {
      return false;
    }
    if (Files.isDirectory(directories.current())) {
      DurableFile.write(directories.leaving(), fault.getMessage().getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
    }
    for (Node node : nodes) {
      long raftId = node.getManagerStatus().getRaftId();
      if (node.getId().equals(nodeId()) && raftId != 0) {
        call(leader, channel -> RaftMembershipGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .leave(LeaveRequest.newBuilder().setNode(RaftMember.newBuilder().setRaftId(raftId)).build()));
      }
    }
    return true;
  }

  @Override
  public Optional<IOException> interrupted() {
    try {
      return Optional.of(new IOException(Files.readString(directories.leaving())));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (IOException unreadable) {
      return Optional.of(unreadable);
    }
  }

  @Override
  public void save(String result) throws IOException {
    DurableFile.write(directories.lastRepair(), result.getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
  }

  @Override
  public Optional<Saved> load() {
    try {
      Instant at = Files.getLastModifiedTime(directories.lastRepair()).toInstant();
      return Optional.of(new Saved(Files.readString(directories.lastRepair()), Duration.between(at, environment.now()).abs()));
    } catch (IOException none) {
      return Optional.empty();
    }
  }

  private String setAside() throws IOException {
    return directories.setAside(environment.now()).map(name -> " (old files: " + name + ")").orElse("");
  }

  private boolean knowsOtherManagers() {
    return managers.all().stream().anyMatch(manager -> !manager.nodeId().equals(nodeId()));
  }

  private String nodeId() {
    return identity.current().nodeId();
  }
}
