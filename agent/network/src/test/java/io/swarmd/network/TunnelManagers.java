package io.swarmd.network;

import com.google.protobuf.ByteString;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.api.v1.TunnelReport;
import io.swarmd.model.address.IpAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Fake managers. They accept the reported keys, assign tunnel addresses, and resend the full state whenever a node reports a
 * change.
 */
final class TunnelManagers implements AutoCloseable {

  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final Map<Integer, Member> members = new TreeMap<>();
  private final Map<Integer, TaskLocation> tasks = new TreeMap<>();
  private final Set<Integer> relays = new HashSet<>();
  private final Set<Integer> down = new HashSet<>();
  private final Machines machines;
  private final List<NetworkNode> others = new ArrayList<>();
  private boolean away;

  /** @param seen the address that the managers see, which differs from the node's own behind a router */
  private record Member(NodeNetworks node, IpAddress own, IpAddress seen) {}

  private record TaskLocation(String nodeId, Network network) {}

  TunnelManagers(Machines machines) {
    this.machines = machines;
  }

  /** Adds a node, or one that was started again. */
  void add(int number, NodeNetworks node, IpAddress own, IpAddress seen) {
    node.onDescriptionChange(() -> thread.execute(this::broadcast));
    change(() -> members.put(number, new Member(node, own, seen)));
  }

  void relays(Integer... numbers) {
    change(() -> {
      relays.clear();
      relays.addAll(Set.of(numbers));
    });
  }

  /** Reports a node as down or as ready again. */
  void down(int number, boolean isDown) {
    change(() -> {
      if (isDown) {
        down.add(number);
      } else {
        down.remove(number);
      }
    });
  }

  /** Pauses or resumes all updates. */
  void setPaused(boolean isAway) {
    change(() -> away = isAway);
  }

  /** Announces a task whose address ends with this number, perhaps after it moved. */
  void task(int host, int node, Network network) {
    change(() -> tasks.put(host, new TaskLocation(machines.id(node), network)));
  }

  void end(int host) {
    change(() -> tasks.remove(host));
  }

  /** Announces nodes that nobody started, each with a task in an encrypted network. */
  void addFakeNodes(int count, Network network) {
    Random random = new Random(1);
    change(() -> {
      for (int number = 1; number <= count; number++) {
        byte[] key = new byte[32];
        random.nextBytes(key);
        String last = number / 250 + "." + (1 + number % 250);
        NetworkNode.Builder node = NetworkNode.newBuilder().setNodeId("crowd" + number).setReady(true);
        node.getTunnelBuilder().setPublicKey(ByteString.copyFrom(key)).setAddress("100.65." + last)
            .setInsideEndpoint("10.0.1.250:" + (10_000 + number));
        others.add(node.build());
        tasks.put(1000 + number, new TaskLocation(node.getNodeId(), network));
      }
    });
  }

  private void change(Runnable work) {
    thread.execute(() -> {
      work.run();
      broadcast();
    });
  }

  private void broadcast() {
    if (away) {
      return;
    }
    Cluster cluster = new Cluster();
    tasks.values().stream().map(TaskLocation::network).distinct().forEach(cluster::with);
    members.forEach((number, member) -> cluster.node(item(number, member)));
    others.forEach(cluster::node);
    tasks.forEach((host, task) -> cluster.task(
        Integer.parseInt(task.network().getId().substring("net".length())), "web", task.nodeId(), host, true));
    NetworksMessage message = cluster.message();
    members.forEach((number, member) -> {
      Node.Builder node = Node.newBuilder().setId(machines.id(number))
          .setDescription(member.node().describe(NodeDescription.getDefaultInstance()));
      node.getTunnelBuilder().setAddress(address(number));
      member.node().configure(node.build());
      member.node().update(message);
    });
  }

  static String address(int number) {
    return "100.64.0." + number;
  }

  private NetworkNode item(int number, Member member) {
    NodeDescription described = member.node().describe(NodeDescription.getDefaultInstance());
    NetworkNode.Builder item = NetworkNode.newBuilder().setNodeId(machines.id(number)).setDataAddress(member.own().toString())
        .setReady(!down.contains(number));
    if (described.hasTunnel()) {
      TunnelReport report = described.getTunnel();
      boolean outside = report.getOwnAddressesList().contains(member.seen().toString());
      String inside = member.own() + ":" + report.getPort();
      item.getTunnelBuilder().setPublicKey(report.getPublicKey()).setAddress(address(number)).setRelay(relays.contains(number))
          .setSite(outside ? "" : member.seen().toString()).setInsideEndpoint(inside)
          .setOutsideEndpoint(report.getOutsideEndpoint().isEmpty() && outside ? inside : report.getOutsideEndpoint())
          .addAllUnreachableNodeIds(report.getUnreachableNodeIdsList());
    }
    return item.build();
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
