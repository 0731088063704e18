package io.swarmd.dispatcher.network;

import static io.swarmd.dispatcher.network.NetworkSamples.node;
import static io.swarmd.dispatcher.network.NetworkSamples.publishing;
import static io.swarmd.dispatcher.network.NetworkSamples.service;
import static io.swarmd.dispatcher.network.NetworkSamples.task;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.Config;
import io.swarmd.api.Endpoint;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.api.v1.Rollout;
import io.swarmd.api.v1.TaskGate;
import io.swarmd.api.v1.WatchNetworksRequest;
import io.swarmd.dispatcher.RecordingOutlet;
import io.swarmd.dispatcher.assignment.PaceLimits;
import io.swarmd.dispatcher.stream.OpenStream;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.port.PortRange;
import io.swarmd.store.Store;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.StoreFixture;
import io.swarmd.testtools.ObjectGraph;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When nodes receive updates, and in how many messages. */
class NetworkFeedTest {

  /** Where the managers see nodes that are not behind a router. */
  private static final String SITE = "192.168.2.1";

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final FollowersStore follower = new FollowersStore(store.store(), new Random(1), 0);
  private final NetworkFeed feed =
      new NetworkFeed(environment, follower, new NetworkLimits(new PaceLimits(Duration.ofMillis(100), 9999), 4096));
  private OpenStream stream;

  @BeforeEach
  void twoNodesInOneNetwork() {
    store.commit(NetworkSamples.ingress(), NetworkSamples.overlay("net"), NetworkSamples.overlay("other"));
    List.of("a", "b", "c").forEach(id -> store.commit(node(id, NodeStatus.State.READY)));
    store.commit(in("a1", "a", TaskState.RUNNING), in("b1", "b", TaskState.RUNNING),
        task("c1", "c", "web", TaskState.RUNNING, List.of("other")));
  }

  private static Task in(String id, String nodeId, TaskState state) {
    return task(id, nodeId, "web", state, List.of("net"));
  }

  private RecordingOutlet<NetworksMessage> watch(String nodeId, long known) {
    RecordingOutlet<NetworksMessage> outlet = new RecordingOutlet<>();
    stream = feed.watch(nodeId, NetworkSamples.request(known), outlet);
    environment.runDue();
    return outlet;
  }

  /** A stream that has sent everything and was then quiet for a while. */
  private RecordingOutlet<NetworksMessage> quiet(String nodeId) {
    RecordingOutlet<NetworksMessage> outlet = watch(nodeId, 0);
    environment.runFor(Duration.ofSeconds(1));
    assertThat(ReceivedItems.after(outlet.take()).items()).isEqualTo(new NeededItems(store.view()).of(nodeId));
    return outlet;
  }

  private static List<NetworkChange> changes(List<NetworksMessage> messages) {
    return messages.stream().flatMap(message -> message.getChangesList().stream()).toList();
  }

  @Test
  void sendsFirstChangeImmediatelyAndBatchesTheRest() {
    RecordingOutlet<NetworksMessage> outlet = quiet("a");
    store.commit(in("b2", "b", TaskState.ASSIGNED));
    assertThat(outlet.take()).hasSize(1);

    store.commit(in("b3", "b", TaskState.ASSIGNED));
    store.commit(in("b4", "b", TaskState.ASSIGNED));
    environment.runFor(Duration.ofMillis(99));
    assertThat(outlet.take()).isEmpty();
    environment.runFor(Duration.ofMillis(1));
    assertThat(changes(outlet.take())).hasSize(2);
  }

  @Test
  void sendsAStartedTaskImmediatelyOnlyToItsOwnNode() {
    RecordingOutlet<NetworksMessage> own = quiet("a");
    RecordingOutlet<NetworksMessage> other = quiet("b");
    store.commit(in("a2", "a", TaskState.ASSIGNED));
    own.take();
    other.take();

    store.commit(in("a2", "a", TaskState.RUNNING));
    assertThat(traffic(changes(own.take()))).containsExactly("a2 serves");
    assertThat(other.take()).isEmpty();
    environment.runFor(Duration.ofMillis(100));
    assertThat(traffic(changes(other.take()))).containsExactly("a2 serves");
    assertThat(own.take()).isEmpty();
  }

  @Test
  void sendsWithdrawalsImmediately() {
    RecordingOutlet<NetworksMessage> outlet = quiet("a");
    store.commit(in("b2", "b", TaskState.RUNNING));
    outlet.take();

    store.commit(in("b2", "b", TaskState.RUNNING).toBuilder().setDesiredState(TaskState.SHUTDOWN).build());
    assertThat(changes(outlet.take())).hasSize(1).noneMatch(change -> change.getEndpoint().getServing());
    store.commit(in("b1", "b", TaskState.FAILED));
    assertThat(changes(outlet.take())).contains(Removals.endpoint("net", "b1"));
  }

  @Test
  void aReleaseThatWouldOpenAPortToAllDoesNotGetIt() {
    Node.Builder old = node("a", NodeStatus.State.READY).toBuilder();
    old.getDescriptionBuilder().setCanManage(true);
    Service.Builder admin = service("admin", List.of("net"), 8080).toBuilder();
    store.commit(old.build(), admin.build());
    RecordingOutlet<NetworksMessage> outlet = quiet("a");

    admin.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.host-ip", "127.0.0.1");
    store.commit(admin.build());
    environment.runFor(Duration.ofSeconds(1));
    assertThat(changes(outlet.take())).containsExactly(Removals.port(new PortRange(PortConfig.Protocol.TCP, 8080)));

    old.getDescriptionBuilder().setKnowsTeams(true);
    store.commit(old.build());
    assertThat(changes(watch("a", 0).take())).anyMatch(change -> change.getPort().getHostAddressesList().contains("127.0.0.1"));
  }

  private static Service web(long serving, long next) {
    return service("web", List.of("net"), 8080).toBuilder()
        .setRollout(Rollout.newBuilder().setServingSet(serving).setNextSet(next)).build();
  }

  private static Task ofSet(long set, String id, String nodeId) {
    return publishing(task(id, nodeId, "web", TaskState.RUNNING, List.of("net", "ingress")), 8080).toBuilder()
        .setTaskSet(set).build();
  }

  /** The tasks in the network "net", and the nodes behind the port. */
  private static List<String> traffic(Collection<NetworkChange> items) {
    return items.stream().filter(item -> !item.getRemoved()).flatMap(item -> {
      NetworkEndpoint task = item.getEndpoint();
      return item.hasShare() ? Stream.of("port on " + item.getShare().getNodeId())
          : Stream.of(task.getTaskId() + " " + (task.getServing() ? "serves" : task.getStandby()))
              .filter(line -> task.getNetworkId().equals("net"));
    }).toList();
  }

  @Test
  @Tag("automation-32")
  void aPromotionIsOneMessageThatDoesNotWait() {
    store.commit(web(0, 0), ofSet(0, "a1", "a"), in("b1", "b", TaskState.SHUTDOWN));
    RecordingOutlet<NetworksMessage> outlet = quiet("a");
    store.commit(ofSet(7, "b2", "b"), web(0, 7));
    assertThat(traffic(changes(outlet.take()))).containsExactly("b2 NEXT");

    store.commit(web(7, 0));
    List<NetworksMessage> promotion = outlet.take();
    assertThat(promotion).hasSize(1);
    assertThat(traffic(changes(promotion))).containsExactlyInAnyOrder("a1 KEPT", "b2 serves", "port on b");
    assertThat(changes(promotion)).contains(Removals.share(new PortRange(PortConfig.Protocol.TCP, 8080), "a"));

    store.commit(web(0, 0));
    assertThat(traffic(changes(outlet.take()))).containsExactlyInAnyOrder("a1 serves", "b2 KEPT", "port on a");
  }

  private static Task gated(String id, String nodeId) {
    return ofSet(0, id, nodeId).toBuilder().setGate(TaskGate.getDefaultInstance()).build();
  }

  private List<String> nextTraffic(RecordingOutlet<NetworksMessage> outlet) {
    environment.runFor(Duration.ofSeconds(1));
    return traffic(changes(outlet.take()));
  }

  @Test
  void taskBehindTheGateGetsTrafficOnlyWhileNoOtherServes() {
    store.commit(web(0, 0), in("a1", "a", TaskState.SHUTDOWN), ofSet(0, "b1", "b"),
        task("c1", "c", "web", TaskState.SHUTDOWN, List.of("other")), gated("a2", "a"));
    RecordingOutlet<NetworksMessage> outlet = watch("a", 0);
    assertThat(nextTraffic(outlet)).containsExactlyInAnyOrder("b1 serves", "a2 NONE", "port on b");

    store.commit(node("b", NodeStatus.State.DOWN));
    assertThat(nextTraffic(outlet)).containsExactlyInAnyOrder("a2 serves", "port on a");
    store.commit(node("b", NodeStatus.State.READY));
    assertThat(nextTraffic(outlet)).containsExactly("a2 NONE");

    store.commit(in("b1", "b", TaskState.FAILED));
    assertThat(traffic(changes(outlet.take()))).as("without a delay").containsExactlyInAnyOrder("a2 serves", "port on a");
    store.commit(gated("b2", "b"));
    assertThat(nextTraffic(outlet)).containsExactlyInAnyOrder("b2 serves", "port on b");
    store.commit(ofSet(0, "b2", "b"));
    assertThat(nextTraffic(outlet)).containsExactly("a2 NONE");
    store.commit(ofSet(0, "a2", "a"));
    assertThat(nextTraffic(outlet)).containsExactlyInAnyOrder("a2 serves", "port on a");
  }

  @Test
  void aManagerThatBeginsLaterKnowsTheSets() {
    store.commit(web(7, 9), ofSet(0, "a1", "a"), ofSet(7, "b1", "b"), ofSet(9, "a2", "a"));
    assertThat(traffic(changes(watch("a", 0).take()))).containsExactlyInAnyOrder("a1 KEPT", "b1 serves", "a2 NEXT", "port on b");
  }

  @Test
  void aLostNodeIsOneChange() {
    IntStream.range(0, 50).forEach(number -> store.commit(in("b-" + number, "b", TaskState.RUNNING)));
    RecordingOutlet<NetworksMessage> near = quiet("a");
    RecordingOutlet<NetworksMessage> far = quiet("c");
    store.commit(node("b", NodeStatus.State.DOWN));
    environment.runFor(Duration.ofSeconds(1));

    assertThat(changes(near.take())).singleElement().matches(change -> !change.getNode().getReady());
    assertThat(far.take()).isEmpty();
  }

  @Test
  void newLeaderKeepsNodesInUnknownState() {
    RecordingOutlet<NetworksMessage> outlet = quiet("a");
    store.commit(node("b", NodeStatus.State.UNKNOWN));
    environment.runFor(Duration.ofSeconds(1));
    assertThat(outlet.take()).isEmpty();
  }

  @Test
  void aPublishedPortConcernsEveryNode() {
    RecordingOutlet<NetworksMessage> outlet = quiet("c");
    store.commit(service("web", List.of("net"), 8080));
    store.commit(publishing(in("b1", "b", TaskState.RUNNING), 8080));
    environment.runFor(Duration.ofSeconds(1));

    assertThat(changes(outlet.take()))
        .anyMatch(change -> change.getPort().getServiceId().equals("web"))
        .anyMatch(change -> change.getShare().getNodeId().equals("b") && change.getShare().getTasks() == 1);
  }

  @Test
  void oneTaskMoreBehindAPortOfManyNodesIsASmallChange() {
    store.commit(service("web", List.of(), 8080));
    for (int number = 0; number < 100; number++) {
      store.commit(node("node-with-a-long-id-" + number, NodeStatus.State.READY));
      store.commit(behindPort("t" + number, "node-with-a-long-id-" + number));
    }
    RecordingOutlet<NetworksMessage> outlet = quiet("c");

    store.commit(behindPort("more", "node-with-a-long-id-7"));
    environment.runFor(Duration.ofSeconds(1));

    assertThat(outlet.take()).singleElement().satisfies(message -> {
      assertThat(message.getChangesList()).singleElement()
          .matches(change -> change.getShare().getTasks() == 2 && change.getShare().getPublishedPort() == 8080);
      assertThat(message.getSerializedSize()).isLessThan(60);
    });
  }

  private static Task behindPort(String id, String nodeId) {
    return publishing(task(id, nodeId, "web", TaskState.RUNNING, List.of("ingress")), 8080);
  }

  @Test
  void aChangedPortMovesTaskByTask() {
    store.commit(service("web", List.of("net"), 8080));
    store.commit(publishing(in("b1", "b", TaskState.RUNNING), 8080));
    RecordingOutlet<NetworksMessage> outlet = quiet("c");
    store.commit(service("web", List.of("net"), 9090));
    environment.runFor(Duration.ofSeconds(1));
    assertThat(changes(outlet.take())).as("the old port stays while a task serves it").singleElement()
        .matches(change -> change.getPort().getPublishedPort() == 9090);

    store.commit(publishing(in("b1", "b", TaskState.SHUTDOWN), 8080));
    environment.runFor(Duration.ofSeconds(1));
    PortRange port = new PortRange(PortConfig.Protocol.TCP, 8080);
    assertThat(changes(outlet.take())).containsExactlyInAnyOrder(Removals.port(port), Removals.share(port, "b"));
  }

  private static Endpoint range(int first, int last) {
    return Endpoint.newBuilder().addAllPorts(IntStream.rangeClosed(first, last)
        .mapToObj(port -> PortConfig.newBuilder().setPublishedPort(port).setTargetPort(port).build()).toList()).build();
  }

  private void publishRange(String taskId, String nodeId, int first, int last) {
    store.commit(service("web", List.of()).toBuilder().setEndpoint(range(first, last)).build(),
        in(taskId, nodeId, TaskState.RUNNING).toBuilder().setEndpoint(range(first, last)).build());
    environment.runFor(Duration.ofSeconds(1));
  }

  private static List<String> ports(List<NetworksMessage> messages) {
    return ReceivedItems.after(messages).items().stream().filter(item -> item.hasPort() || item.hasShare())
        .map(item -> item.hasPort() ? PortRange.of(item.getPort()).numbers() + ">" + item.getPort().getTargetPort()
            : PortRange.of(item.getShare()).numbers() + " " + item.getShare().getNodeId()).toList();
  }

  @Test
  void aRangeIsOneItemExceptWhileVersionsOverlap() {
    RecordingOutlet<NetworksMessage> outlet = watch("c", 0);
    publishRange("b1", "b", 10_000, 26_383);
    List<NetworksMessage> received = new ArrayList<>(outlet.take());
    assertThat(ports(received)).containsExactlyInAnyOrder("10000-26383>10000", "10000-26383 b");

    publishRange("a1", "a", 20_000, 29_999);
    received.addAll(outlet.take());
    assertThat(ports(received)).containsExactlyInAnyOrder("10000-19999>10000", "10000-19999 b",
        "20000-26383>20000", "20000-26383 a", "20000-26383 b", "26384-29999>26384", "26384-29999 a");

    store.commit(in("b1", "b", TaskState.SHUTDOWN));
    environment.runFor(Duration.ofSeconds(1));
    received.addAll(outlet.take());
    assertThat(ports(received)).containsExactlyInAnyOrder("20000-29999>20000", "20000-29999 a");
  }

  @Test
  void anOlderNodeGetsEachPortOfARange() {
    RecordingOutlet<NetworksMessage> outlet = new RecordingOutlet<>();
    feed.watch("c", WatchNetworksRequest.getDefaultInstance(), outlet);
    publishRange("b1", "b", 100, 199);
    publishRange("b1", "b", 150, 169);

    assertThat(ports(outlet.take())).hasSize(40).contains("150>150", "150 b", "169>169", "169 b");
  }

  @Test
  void aServiceComesWithItsStack() {
    Service.Builder db = service("db", List.of("net")).toBuilder();
    db.getSpecBuilder().getAnnotationsBuilder().putLabels("com.docker.stack.namespace", "live");
    store.commit(db.build());

    assertThat(changes(watch("a", 0).take())).anyMatch(change -> change.getService().getStack().equals("live"));
  }

  @Test
  void aLargeSetComesInParts() {
    IntStream.range(0, 200).forEach(number -> store.commit(in("b-" + number, "b", TaskState.RUNNING)));
    List<NetworksMessage> messages = watch("a", 0).take();

    assertThat(messages).hasSizeGreaterThan(2).allMatch(message -> message.getSerializedSize() < 2 * 4096);
    assertThat(messages).extracting(NetworksMessage::getComplete).startsWith(true).containsOnlyOnce(true);
    assertThat(messages).extracting(NetworksMessage::getMore).endsWith(false).containsOnlyOnce(false);
    assertThat(messages.getLast().getVersion()).isEqualTo(store.view().version());
  }

  @Test
  void slowReaderGetsOnlyLatestState() {
    RecordingOutlet<NetworksMessage> outlet = quiet("a");
    outlet.blocked(true);
    for (int round = 0; round < 100; round++) {
      store.commit(in("b1", "b", TaskState.RUNNING).toBuilder().setDesiredState(TaskState.SHUTDOWN).build());
      store.commit(in("b1", "b", TaskState.RUNNING));
      store.commit(in("b2", "b", TaskState.ASSIGNED));
      store.delete(Table.TASK, "b2");
    }
    environment.runFor(Duration.ofSeconds(1));
    assertThat(outlet.take()).isEmpty();

    outlet.blocked(false);
    stream.ready();
    environment.runDue();
    assertThat(changes(outlet.take())).hasSize(2);
  }

  @Test
  void readerThatMissedEvictedRemovalsGetsFullState() {
    RecordingOutlet<NetworksMessage> outlet = quiet("a");
    outlet.blocked(true);
    for (int number = 0; number <= ChangeLog.MIN_RETAINED_REMOVALS; number++) {
      store.commit(in("b-" + number, "b", TaskState.ASSIGNED));
      store.delete(Table.TASK, "b-" + number);
    }
    outlet.blocked(false);
    stream.ready();
    environment.runDue();

    List<NetworksMessage> messages = outlet.take();
    assertThat(messages.getFirst().getComplete()).isTrue();
    assertThat(ReceivedItems.after(messages).items()).isEqualTo(new NeededItems(store.view()).of("a"));
  }

  @Test
  void laggingManagerWaitsForNodeVersion() {
    follower.caughtUp = new CompletableFuture<>();
    RecordingOutlet<NetworksMessage> outlet = watch("a", store.view().version() + 1);
    assertThat(outlet.take()).isEmpty();
    store.commit(in("b2", "b", TaskState.RUNNING));
    follower.caughtUp.complete(null);
    environment.runDue();
    assertThat(outlet.take().getLast().getVersion()).isEqualTo(store.view().version());

    follower.caughtUp = CompletableFuture.failedFuture(new IllegalStateException("no leader"));
    assertThat(watch("a", store.view().version() + 1).ended()).contains(Refusal.Reason.BEHIND);
  }

  @Test
  void startingNodeWaitsUntilManagerIsCurrent() {
    follower.caughtUp = new CompletableFuture<>();
    RecordingOutlet<NetworksMessage> outlet = watch("a", 0);
    assertThat(outlet.take()).isEmpty();

    follower.caughtUp.complete(null);
    environment.runDue();

    assertThat(outlet.take().getFirst().getComplete()).isTrue();
  }

  @Test
  void aNodeHasOneStream() {
    RecordingOutlet<NetworksMessage> first = quiet("a");
    RecordingOutlet<NetworksMessage> second = quiet("a");
    assertThat(first.completed()).isTrue();
    store.commit(in("b2", "b", TaskState.ASSIGNED));
    assertThat(first.take()).isEmpty();
    assertThat(second.take()).hasSize(1);
  }

  @Test
  void aManagerThatStopsEndsItsStreams() {
    RecordingOutlet<NetworksMessage> outlet = quiet("a");
    feed.endStreams();
    environment.runDue();
    assertThat(outlet.completed()).isTrue();
    assertThat(watch("b", 0).completed()).isTrue();
  }

  private static Node withTunnel(String id, String seenAt, String... unreachableIds) {
    return NetworkSamples.withTunnel(node(id, NodeStatus.State.READY), seenAt, unreachableIds);
  }

  private static Node manager(Node node) {
    return node.toBuilder().setRole(NodeRole.MANAGER).build();
  }

  private static Node relay(Node node, boolean wanted) {
    Node.Builder labelled = node.toBuilder();
    labelled.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.relay", String.valueOf(wanted));
    return labelled.build();
  }

  private static List<String> relaysIn(RecordingOutlet<NetworksMessage> outlet) {
    return ReceivedItems.after(outlet.take()).items().stream().filter(item -> item.getNode().getTunnel().getRelay())
        .map(item -> item.getNode().getNodeId()).sorted().toList();
  }

  @Test
  void inOneSiteNodesGetOnlyTunnelsOfTheirNetworks() {
    store.commit(withTunnel("a", SITE), manager(withTunnel("b", SITE)));
    RecordingOutlet<NetworksMessage> near = quiet("a");
    RecordingOutlet<NetworksMessage> far = quiet("c");
    store.commit(relay(manager(withTunnel("b", SITE)), true));
    store.commit(withTunnel("d", SITE), withTunnel("c", SITE));
    environment.runFor(Duration.ofSeconds(1));
    assertThat(near.take()).isEmpty();
    assertThat(changes(far.take())).singleElement().matches(change -> change.getNode().getNodeId().equals("c"));
  }

  @Test
  void onePublicAddressMakesAllNodesWithTunnelsKnowEachOther() {
    store.commit(withTunnel("c", SITE), withTunnel("d", SITE));
    RecordingOutlet<NetworksMessage> outlet = quiet("c");
    Node.Builder onInternet = withTunnel("e", SITE).toBuilder();
    onInternet.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkLabels.ADDRESS, "198.51.100.2");

    store.commit(onInternet.build());
    environment.runFor(Duration.ofSeconds(1));

    assertThat(changes(outlet.take())).map(NetworkChange::getNode).noneMatch(node -> node.getTunnel().getRelay())
        .map(NetworkNode::getNodeId).containsExactlyInAnyOrder("c", "d", "e");
  }

  @Test
  void labelledNodesForwardBetweenSitesAndElseManagers() {
    for (String id : List.of("m1", "m2", "m3", "m4")) {
      store.commit(manager(withTunnel(id, SITE)));
    }
    store.commit(withTunnel("a", SITE), withTunnel("c", "192.168.113.9"));
    assertThat(relaysIn(watch("c", 0))).containsExactly("m1", "m2", "m3");

    RecordingOutlet<NetworksMessage> outlet = quiet("c");
    store.commit(relay(withTunnel("a", SITE), true));
    environment.runFor(Duration.ofSeconds(1));
    assertThat(changes(outlet.take())).extracting(change -> change.getNode().getTunnel().getRelay() + " " + change.getRemoved())
        .containsExactlyInAnyOrder("true false", "false true", "false true", "false true");
    assertThat(ReceivedItems.after(watch("a", 0).take()).items()).as("the relay knows all nodes with a tunnel")
        .filteredOn(item -> item.getNode().hasTunnel()).hasSize(6);

    store.commit(relay(withTunnel("c", "192.168.113.9"), true), relay(withTunnel("a", SITE), false));
    assertThat(relaysIn(watch("a", 0))).as("c cannot be reached from outside").containsExactly("m1", "m2", "m3");
  }

  @Test
  void anUnreachableNodeAlsoNeedsARelay() {
    store.commit(withTunnel("a", SITE), withTunnel("c", SITE), manager(withTunnel("m1", SITE)));
    assertThat(relaysIn(watch("a", 0))).isEmpty();
    store.commit(withTunnel("a", SITE, "c"));
    assertThat(relaysIn(watch("a", 0))).containsExactly("m1");
    store.commit(NetworkSamples.withTunnel(node("c", NodeStatus.State.DOWN), SITE));
    assertThat(relaysIn(watch("a", 0))).as("c is lost").isEmpty();
    store.commit(withTunnel("c", SITE));
    assertThat(relaysIn(watch("a", 0))).containsExactly("m1");
    store.commit(manager(NetworkSamples.withTunnel(node("m1", NodeStatus.State.DOWN), SITE)));
    assertThat(relaysIn(watch("a", 0))).isEmpty();
  }

  @Test
  @Tag("encrypted-networks-15")
  void aRemovedNodeIsCutOffAtOnce() {
    store.commit(withTunnel("a", SITE), withTunnel("b", SITE), withTunnel("c", "192.168.113.9"), manager(withTunnel("m1", SITE)));
    RecordingOutlet<NetworksMessage> near = quiet("a");
    RecordingOutlet<NetworksMessage> relay = quiet("m1");
    store.commit(in("b2", "b", TaskState.ASSIGNED), withTunnel("d", SITE));
    near.take();
    relay.take();
    store.delete(Table.NODE, "b");
    assertThat(changes(near.take())).contains(Removals.node("b"));
    assertThat(changes(relay.take())).containsExactly(Removals.node("b"));
  }

  @Test
  void sendsChangedKeyImmediately() {
    store.commit(withTunnel("a", SITE), withTunnel("b", SITE));
    RecordingOutlet<NetworksMessage> outlet = quiet("a");
    store.commit(in("b2", "b", TaskState.ASSIGNED));
    outlet.take();
    Node.Builder changed = withTunnel("b", SITE).toBuilder();
    changed.getTunnelBuilder().setPublicKey(ByteString.copyFromUtf8("new key"));
    store.commit(changed.build());
    assertThat(changes(outlet.take())).singleElement().matches(change ->
        change.getNode().getTunnel().getPublicKey().equals(ByteString.copyFromUtf8("new key")));
  }

  @Test
  @Tag("encrypted-networks-14")
  void tunnelsSurviveLossOfManagerContact() {
    store.commit(withTunnel("a", SITE), withTunnel("b", SITE));
    RecordingOutlet<NetworksMessage> outlet = quiet("a");
    feed.endStreams();
    environment.runFor(Duration.ofMinutes(5));
    assertThat(outlet.take()).isEmpty();

    store.commit(NetworkSamples.withTunnel(node("a", NodeStatus.State.UNKNOWN), SITE),
        NetworkSamples.withTunnel(node("b", NodeStatus.State.DOWN), SITE));
    RecordingOutlet<NetworksMessage> atNextManager = new RecordingOutlet<>();
    new NetworkFeed(environment, follower, NetworkLimits.standard()).watch("a", NetworkSamples.request(0), atNextManager);
    environment.runDue();
    assertThat(ReceivedItems.after(atNextManager.take()).items()).filteredOn(item -> item.getNode().hasTunnel()).hasSize(2);
  }

  @Test
  void sendsFirstServingTaskOfAServiceImmediately() {
    RecordingOutlet<NetworksMessage> outlet = quiet("a");
    store.commit(in("b2", "b", TaskState.ASSIGNED));
    outlet.take();

    store.commit(in("first", "b", TaskState.RUNNING).toBuilder().setServiceId("single").build());
    assertThat(changes(outlet.take())).anyMatch(change -> change.getEndpoint().getServing());

    store.commit(in("second", "b", TaskState.RUNNING).toBuilder().setServiceId("single").build());
    assertThat(outlet.take()).isEmpty();
  }

  @Test
  void keepsNoConfigsInMemoryAsTheirRemovalWouldNotWakeIt() {
    store.commit(Config.newBuilder().setId("some-config").build());
    TopicUpdater updater = new TopicUpdater(store.view());
    assertThat(ObjectGraph.of(updater).pathsTo("some-config")).isEmpty();
  }

  @Test
  void forgetsRemovalsThatAllNodesHave() {
    RecordingOutlet<NetworksMessage> outlet = quiet("a");
    store.commit(in("removed-task", "b", TaskState.RUNNING));
    store.delete(Table.TASK, "removed-task");
    environment.runFor(Duration.ofSeconds(1));
    store.commit(in("b2", "b", TaskState.RUNNING));
    outlet.take();
    assertThat(ObjectGraph.of(feed).without(object -> object instanceof Store || object instanceof Subscription
        || object instanceof SimulatedEnvironment).pathsTo("removed-task")).isEmpty();
  }
}
