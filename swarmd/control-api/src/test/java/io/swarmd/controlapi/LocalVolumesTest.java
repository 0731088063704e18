package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import io.swarmd.api.ListResourcesRequest;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.DrainNodesRequest;
import io.swarmd.api.v1.HomeGroup;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.LocalVolumesGrpc;
import io.swarmd.api.v1.MoveHomesRequest;
import io.swarmd.api.v1.RemoveLocalVolumeRequest;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeHomesGrpc;
import io.swarmd.api.v1.VolumeHomesGrpc.VolumeHomesFutureStub;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.model.access.Policy;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.HomeData;
import io.swarmd.model.data.LocalVolumeRow;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.release.Release;
import io.swarmd.model.service.Stack;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The calls for local volumes and their homes (docs/reference/orchestration/homes.md). */
class LocalVolumesTest {

  private final ControlFixture control = new ControlFixture();

  @BeforeEach
  void threeNodes() {
    List.of("a", "b", "c").forEach(name -> control.store.commit(node(name).build()));
  }

  @AfterEach
  void close() {
    control.close();
  }

  private static Node.Builder node(String name) {
    Node.Builder node = Node.newBuilder().setId(name);
    node.getDescriptionBuilder().setHostname(name).setCanManage(true).setRelease(Release.CURRENT.number()).getEngineBuilder()
        .putLabels(NetworkCarrier.EXECUTOR_LABEL, "docker").putLabels(Sticky.COPIES_LABEL, "true");
    node.getStatusBuilder().setState(NodeStatus.State.READY);
    return node;
  }

  private void change(String id, Consumer<Node.Builder> change) {
    Node.Builder node = control.store.get(Table.NODE, id).toBuilder();
    change.accept(node);
    control.store.commit(node.build());
  }

  private static ServiceSpec.Builder spec(String name, String... volumes) {
    ServiceSpec.Builder spec = ControlFixture.spec(name);
    List.of(volumes).forEach(volume -> spec.getTaskBuilder().getContainerBuilder().addMountsBuilder()
        .setType(Mount.Type.VOLUME).setSource(volume).setTarget("/" + volume));
    return spec;
  }

  private static ServiceSpec.Builder on(String constraint, ServiceSpec.Builder spec) {
    spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname" + constraint);
    return spec;
  }

  private <R> R homes(Function<VolumeHomesFutureStub, ListenableFuture<R>> call) {
    return control.call(_ -> call.apply(VolumeHomesGrpc.newFutureStub(control.channel)));
  }

  private Map<String, String> create(HomeGroup.Builder group) {
    return control.createHomes(group).getNodesMap();
  }

  private void set(String name, String node) {
    homes(stub -> stub.setHome(SetHomeRequest.newBuilder().setName(name).setNodeId(node).build()));
  }

  private Map<String, String> move(String node, boolean dryRun) {
    return homes(stub -> stub.moveHomes(MoveHomesRequest.newBuilder().setNodeId(node).setDryRun(dryRun).build())).getNodesMap();
  }

  private List<String> remove(String name, String node) {
    return homes(stub -> stub.removeLocalVolume(RemoveLocalVolumeRequest.newBuilder().setName(name).setNodeId(node).build()))
        .getNodeNamesList();
  }

  private ListLocalVolumesResponse list(String... names) {
    return control.call(_ -> LocalVolumesGrpc.newFutureStub(control.channel)
        .listLocalVolumes(ListLocalVolumesRequest.newBuilder().addAllNames(List.of(names)).build()));
  }

  private Optional<Home> home(String name) {
    return Homes.named(name, control.store.store().view());
  }

  private static VolumeCopy copy(String name) {
    return VolumeCopy.newBuilder().setName(name).setDriver("local").putOptions("o", "uid=0").build();
  }

  private void as(String name) {
    control.user = User.newBuilder().setName(name).setWay(User.Way.CERTIFICATE).build();
  }

  @Test
  void unreadableHomeIsReplacedByAUserButNotByADeploy() {
    set("db", "a");
    Resource.Builder damaged = control.store.get(Table.RESOURCE, Home.id("db")).toBuilder();
    damaged.getAnnotationsBuilder().clearLabels();
    control.store.commit(damaged.build());

    assertThatThrownBy(() -> create(HomeGroup.newBuilder().addNames("db"))).hasMessageContaining(Home.id("db"));
    set("db", "a");
    assertThat(home("db").map(Home::nodeId)).contains("a");
  }

  @Test
  void moveIsRefusedBeforeTasksStopIfTheTargetHasOtherData() {
    control.create(on("!=c", spec("db", "data")));
    set("data", "a");
    control.disks.put("b", List.of(copy("data")));
    assertThat(move("a", true)).containsEntry("data", "b");

    control.disks.put("b", List.of(copy("data").toBuilder().setIrreplaceable(true).build()));

    assertThatThrownBy(() -> move("a", true)).hasMessageContainingAll("FAILED_PRECONDITION", "swarmctl volume rm data --node b");
  }

  @Test
  void volumeOfAStickySlotIsListedWithItsProblemAndOnlyOtherCopiesAreRemoved() {
    ServiceSpec.Builder spec = spec("db", "data");
    spec.getAnnotationsBuilder().putLabels(Sticky.LABEL, "true");
    control.create(spec);
    control.store.commit(Home.EXTENSION);
    control.store.commit(Home.undecided("db.1@data").on("a", "a").with(HomeData.confirmed("one", 1)).resource(Optional.empty()));
    control.disks.put("b", List.of(copy("data")));

    assertThat(list("db.1@data").getVolumes(0).getProblem()).contains("a has lost volume data", "volume forget db.1@data");
    assertThatThrownBy(() -> remove("data", "a")).hasMessageContaining("a has volume data of db.1, which is in use");
    assertThat(remove("data", "b")).containsExactly("b");
  }

  @Test
  void copyOnARejoinedHomeIsNotTakenForAnUnusedOne() {
    set("data", "a");
    change("a", node -> node.getStatusBuilder().setState(NodeStatus.State.DOWN));
    change("b", node -> node.getDescriptionBuilder().setHostname("a"));
    control.disks.put("b", List.of(copy("data").toBuilder().setStamp(VolumeStamp.newBuilder().setGeneration(1)).build()));

    assertThat(LocalVolumeRow.of(list("data").getVolumes(0)).getLast().status()).startsWith("may be the latest copy");
    assertThatThrownBy(() -> remove("data", "b")).hasMessageContaining("may be the only copy");
  }

  @Test
  void sharedVolumesGetANodeThatAllTheirServicesCanRunOn() {
    assertThat(create(HomeGroup.newBuilder().addNames("own").addUsers(spec("db", "own")))).containsEntry("own", "");
    assertThat(create(HomeGroup.newBuilder().addNames("media").addUsers(on("!=a", spec("app", "media")))
        .addUsers(on("!=b", spec("proxy", "media"))))).containsEntry("media", "c");

    assertThat(create(HomeGroup.newBuilder().addNames("media").addNames("Media").setNodeId("a")))
        .isEqualTo(Map.of("media", "c", "Media", "c"));
    assertThatThrownBy(() -> set("../etc", "a")).hasMessageStartingWith("INVALID_ARGUMENT: name: ");
    assertThatThrownBy(() -> set("media", "z")).hasMessage("NOT_FOUND: node z not found");
  }

  @Test
  void homeStaysWhileATaskUsesTheVolumeAndOldCopiesStopCountingWhenItChanges() {
    Service db = control.create(spec("db", "data"));
    Task.Builder task = Task.newBuilder().setId("t").setServiceId(db.getId()).setSlot(1).setNodeId("a")
        .setSpec(db.getSpec().getTask()).setServiceAnnotations(db.getSpec().getAnnotations());
    task.setDesiredState(TaskState.RUNNING).getStatusBuilder().setState(TaskState.RUNNING);
    control.store.commit(task.build());
    set("data", "a");
    String before = dataId("data");

    assertThatThrownBy(() -> set("data", "b")).hasMessageContaining("a task of db uses volume data on a");
    assertThatThrownBy(() -> set("data", "")).hasMessageContaining("swarmctl service stop db");
    change("a", node -> node.getStatusBuilder().setState(NodeStatus.State.DOWN));
    set("data", "b");
    assertThat(dataId("data")).isNotEqualTo(before);
    set("data", "");
    assertThat(home("data").orElseThrow().isForgotten()).isTrue();
  }

  private Map<String, String> drain(String withData, String... others) {
    return homes(stub -> stub.drainNodes(DrainNodesRequest.newBuilder().addNodeIds(withData).addAllNodeIds(List.of(others))
        .addMoves(MoveHomesRequest.newBuilder().setNodeId(withData)).build())).getNodesMap();
  }

  @Test
  void drainAndItsMovesAreOneTransaction() {
    control.create(spec("app", "data"));
    create(HomeGroup.newBuilder().addNames("data").setNodeId("a"));
    long version = control.store.store().view().version();

    assertThatThrownBy(() -> drain("a", "b", "c")).hasMessageContaining("volume data cannot move: no other node");
    assertThatThrownBy(() -> drain("a", "unknown")).hasMessageStartingWith("NOT_FOUND");
    assertThat(control.store.store().view().version()).isEqualTo(version);

    assertThat(drain("a", "b")).as("b is drained too").isEqualTo(Map.of("data", "c"));
    assertThat(control.store.store().view().version()).isEqualTo(version + 1);
    assertThat(home("data").orElseThrow().movesTo()).isEqualTo("c");
    assertThat(List.of("a", "b", "c")).map(id -> control.store.get(Table.NODE, id).getSpec().getAvailability())
        .containsExactly(Availability.DRAIN, Availability.DRAIN, Availability.ACTIVE);
    assertThat(drain("a", "b")).as("repeated").isEqualTo(Map.of("data", "c"));
  }

  @Test
  void volumesMountedTogetherMoveToOneNodeOrNotAtAll() {
    control.create(spec("app", "one", "two"));
    control.create(on("!=b", spec("proxy", "two", "three")));
    create(HomeGroup.newBuilder().addAllNames(List.of("one", "two", "three", "unused")).setNodeId("a"));

    assertThat(move("a", true)).isEqualTo(Map.of("one", "c", "two", "c", "three", "c", "unused", "b"));
    assertThat(home("one").orElseThrow().movesTo()).isEmpty();
    assertThatThrownBy(() -> move("a", false)).hasMessageEndingWith("node a is not drained");
    change("a", node -> node.getSpecBuilder().setAvailability(Availability.DRAIN));
    move("a", false);
    assertThat(home("one").orElseThrow().movesTo()).isEqualTo("c");
    change("c", node -> node.getSpecBuilder().setAvailability(Availability.PAUSE));
    assertThatThrownBy(() -> move("a", false)).hasMessageContaining("volume one cannot move: no other node");
  }

  @Test
  void uncopyableVolumesStayWithTheirGroupAndOthersMove() {
    ServiceSpec.Builder app = spec("app", "disk", "media");
    app.getTaskBuilder().getContainerBuilder().getMountsBuilder(0).getVolumeOptionsBuilder().getDriverConfigBuilder()
        .putAllOptions(Map.of("type", "ext4", "device", "/dev/sdb"));
    control.create(app);
    create(HomeGroup.newBuilder().addAllNames(List.of("disk", "media")).setNodeId("a"));
    assertThatThrownBy(() -> move("a", true)).hasMessageContaining("volume disk cannot move: its driver options bind no");

    control.create(spec("db", "rows"));
    create(HomeGroup.newBuilder().addNames("rows").setNodeId("a"));

    assertThat(move("a", true)).containsOnlyKeys("rows");
  }

  private void pinDirectory(String stack, String path) {
    ServiceSpec.Builder app = spec(stack + "_app");
    app.getAnnotationsBuilder().putLabels(Stack.LABEL, stack);
    app.getTaskBuilder().getContainerBuilder().addMountsBuilder().setSource(path).setTarget("/data");
    control.create(app);
    set(stack + ":" + path, "a");
  }

  @Test
  void directoryMovesOnlyWhereItReplacesNothing() {
    pinDirectory("shop", "/srv/shop");
    change("b", node -> node.getDescriptionBuilder().setRelease(6));
    assertThat(move("a", true)).isEqualTo(Map.of("shop:/srv/shop", "c"));

    control.disks.put("c", List.of(VolumeCopy.newBuilder().setName("shop:/srv/shop").setIrreplaceable(true).build()));
    assertThatThrownBy(() -> move("a", true)).hasMessageContaining("directory /srv/shop cannot move: c has other files at");

    pinDirectory("blog", "/srv/shop/blog");
    assertThatThrownBy(() -> move("a", true)).hasMessageContaining("it shares files with shop:/srv/shop");
    change("a", node -> node.getDescriptionBuilder().setRelease(6));
    assertThatThrownBy(() -> move("a", true)).hasMessageContaining("its node needs an upgrade of swarmd");
  }

  @Test
  void refusedMoveNamesAllThatIsInTheWay() {
    change("b", node -> node.getDescriptionBuilder().setRelease(6));
    pinDirectory("shop", "/srv/shop");
    pinDirectory("wiki", "/srv/wiki");
    control.disks.put("c", Stream.of("shop:/srv/shop", "wiki:/srv/wiki")
        .map(name -> VolumeCopy.newBuilder().setName(name).setIrreplaceable(true).build()).toList());

    assertThatThrownBy(() -> move("a", true)).hasMessageContainingAll("/srv/shop cannot move", "/srv/wiki cannot move");
  }

  @Test
  void onlyUnusedDataIsDeleted() {
    control.disks.putAll(Map.of("a", List.of(copy("data")), "b", List.of(copy("data"))));
    Service db = control.create(spec("db", "data"));
    assertThatThrownBy(() -> remove("data", "b")).hasMessageContaining("a service mounts volume data");
    set("data", "a");
    assertThatThrownBy(() -> remove("data", "a")).hasMessageContaining("a service mounts volume data");
    assertThat(remove("data", "b")).containsExactly("b");
    assertThat(home("data")).isPresent();

    control.call(stub -> stub.removeService(RemoveServiceRequest.newBuilder().setServiceId(db.getId()).build()));
    change("a", node -> node.getStatusBuilder().setState(NodeStatus.State.DOWN));
    assertThatThrownBy(() -> remove("data", "")).hasMessageContaining("cannot be deleted on a: it is down");
    change("a", node -> node.getStatusBuilder().setState(NodeStatus.State.READY));
    assertThat(remove("data", "")).containsExactly("a");
    assertThat(home("data")).isEmpty();
    assertThatThrownBy(() -> remove("data", "")).hasMessageStartingWith("NOT_FOUND");
  }

  @Test
  void membersHaveTheirOwnVolumesAndOperatorsMoveThem() {
    control.store.commit(Policy.EXTENSION);
    control.store.commit(new Policy(AccessPolicy.newBuilder().addOperators("dave")
        .addTeams(Team.newBuilder().setName("shop").addStacks("shop").addMembers("alice"))
        .addTeams(Team.newBuilder().setName("pay").addStacks("pay").addMembers("bob")).build()).toResource(Optional.empty()));
    control.disks.put("a", List.of(copy("shop_db"), copy("shop_old"), copy("pay_db"), copy("other")));
    as("alice");
    create(HomeGroup.newBuilder().addNames("shop_db"));
    create(HomeGroup.newBuilder().addNames("shop_db").setNodeId("b"));
    set("shop_db", "a");
    control.create(spec("shop_db", "shop_db"));
    assertThat(remove("shop_old", "")).containsExactly("a");

    assertThat(list().getVolumesList()).singleElement().matches(volume -> volume.getName().equals("shop_db") && volume.getOwned()
        && volume.getNodeName().equals("a") && volume.getCopies(0).getOptionsCount() == 0 && volume.getUsersCount() == 1);
    assertThat(list("pay_db", "other").getVolumesList()).isEmpty();
    assertThatThrownBy(() -> move("a", true)).hasMessageStartingWith("PERMISSION_DENIED");
    assertThatThrownBy(() -> drain("a")).hasMessageStartingWith("PERMISSION_DENIED");
    as("bob");
    assertThat(control.call(stub -> stub.listResources(ListResourcesRequest.getDefaultInstance())).getResourcesList()).isEmpty();
    assertThatThrownBy(() -> set("shop_db", "b")).hasMessageStartingWith("PERMISSION_DENIED");
    assertThatThrownBy(() -> remove("other", "")).hasMessageStartingWith("PERMISSION_DENIED");

    change("a", node -> node.getSpecBuilder().setAvailability(Availability.DRAIN));
    as("dave");
    assertThat(list().getVolumesList()).hasSize(3).noneMatch(LocalVolume::getOwned);
    assertThat(move("a", false)).containsEntry("shop_db", "b");
    assertThat(drain("a", "c")).containsEntry("shop_db", "b");
    assertThatThrownBy(() -> set("shop_db", "b")).hasMessageStartingWith("PERMISSION_DENIED");
  }

  private String dataId(String name) {
    Resource stored = control.store.get(Table.RESOURCE, Home.id(name));
    return Home.of(stored).orElseThrow().dataId(stored);
  }
}
