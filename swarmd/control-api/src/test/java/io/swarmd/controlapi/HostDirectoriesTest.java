package io.swarmd.controlapi;

import static io.swarmd.api.v1.HostPath.State.CONTENT;
import static io.swarmd.api.v1.HostPath.State.EMPTY;
import static io.swarmd.api.v1.HostPath.State.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.HomeGroup;
import io.swarmd.api.v1.HostPath;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.LocalVolumesGrpc;
import io.swarmd.api.v1.PlanHomesRequest;
import io.swarmd.api.v1.PlanHomesResponse;
import io.swarmd.api.v1.PlannedHomes;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.VolumeHomesGrpc;
import io.swarmd.model.access.Policy;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.release.Release;
import io.swarmd.model.service.Stack;
import io.swarmd.store.Table;
import io.swarmd.store.data.NewDirectories;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of docs/reference/orchestration/host-directories.md. */
class HostDirectoriesTest {

  private static final String DB = "shop:/srv/db";

  private final ControlFixture control = new ControlFixture();
  private final PlanHomesRequest.Builder request = PlanHomesRequest.newBuilder().setStack("shop").setHostDirectories(true);

  @BeforeEach
  void twoNodes() {
    List.of("a", "b").forEach(this::addNode);
  }

  private void addNode(String name) {
    Node.Builder node = Node.newBuilder().setId(name);
    node.getDescriptionBuilder().setHostname(name).setCanManage(true).setRelease(Release.CURRENT.number()).getEngineBuilder()
        .putLabels(NetworkCarrier.EXECUTOR_LABEL, "docker").putLabels(Sticky.COPIES_LABEL, "true");
    node.getStatusBuilder().setState(NodeStatus.State.READY);
    control.store.commit(node.build());
    control.paths.put(name, new HashMap<>());
  }

  @AfterEach
  void close() {
    control.close();
  }

  /** Adds a service to the request. A source may end with ":ro". */
  private ServiceSpec.Builder service(String name, String... sources) {
    ServiceSpec.Builder spec = request.addServicesBuilder().mergeFrom(ControlFixture.spec("shop_" + name).build());
    spec.getAnnotationsBuilder().putLabels(Stack.LABEL, "shop");
    for (String source : sources) {
      String path = source.replace(":ro", "");
      spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setSource(path).setTarget("/in" + path)
          .setType(path.startsWith("/") ? Mount.Type.BIND : Mount.Type.VOLUME).setReadonly(source.endsWith(":ro"));
      request.addAllNames(path.startsWith("/") ? List.of() : List.of(path));
    }
    return spec;
  }

  private static void constrain(ServiceSpec.Builder spec, String node) {
    spec.getTaskBuilder().getPlacementBuilder().clearConstraints().addConstraints("node.hostname==" + node);
  }

  private void has(String node, String name, HostPath.State state) {
    control.paths.get(node).put(name, HostPath.newBuilder().setName(name).setState(state).build());
  }

  /** Without a source and samples, this is the report of a node of 0.6. */
  private void mounts(String node, HostPath.State state, String source, String... samples) {
    control.paths.get(node).put(DB, HostPath.newBuilder().setName(DB).setState(state).setOnNetwork(true).setSource(source)
        .addAllContentSamples(List.of(samples)).build());
  }

  private void serves(String node, String source, String sample) {
    control.paths.get(node)
        .put(DB, HostPath.newBuilder().setName(DB).setState(CONTENT).addServedAs(source).addContentSamples(sample).build());
  }

  private void assertNeedsAChoice() {
    assertThat(plan().getErrorsList()).singleElement().asString().contains("volume home " + DB, VolumeNames.UNPINNED);
  }

  private void changeNode(String id, Consumer<Node.Builder> change) {
    Node.Builder node = control.store.get(Table.NODE, id).toBuilder();
    change.accept(node);
    control.store.commit(node.build());
  }

  private PlanHomesResponse plan() {
    return control.planHomes(request.build());
  }

  private PlannedHomes onlyGroup() {
    PlanHomesResponse plan = plan();
    assertThat(plan.getErrorsList()).isEmpty();
    assertThat(plan.getWarningsList()).isEmpty();
    assertThat(plan.getGroupsList()).hasSize(1);
    return plan.getGroups(0);
  }

  private void assertUnpinned(String... lines) {
    assertThat(plan()).isEqualTo(PlanHomesResponse.newBuilder().addAllUnpinned(List.of(lines)).build());
  }

  private void store(HomeGroup.Builder group) {
    control.createHomes(group);
  }

  private Task run(ServiceSpec.Builder spec, String node) {
    String id = control.create(spec).getId();
    Task.Builder task = Task.newBuilder().setId("t" + id).setServiceId(id).setSlot(1).setNodeId(node).setSpec(spec.getTask())
        .setServiceAnnotations(spec.getAnnotations());
    task.setDesiredState(TaskState.RUNNING).getStatusBuilder().setState(TaskState.RUNNING);
    control.store.commit(task.build());
    return task.build();
  }

  private Task asSent(Task task) {
    return NewDirectories.createdBy(task, control.store.store().view());
  }

  @Test
  void contentDecidesTheNodeAndSeveralCopiesNeedAChoice() {
    ServiceSpec.Builder db = service("db", "/srv/db");
    assertThat(onlyGroup().getToCreateList()).containsExactly(DB);

    has("a", DB, EMPTY);
    has("b", DB, CONTENT);
    assertThat(onlyGroup().getNodeId()).isEqualTo("b");
    assertThat(onlyGroup().getToCreateList()).isEmpty();

    constrain(db, "a");
    assertThat(plan().getErrors(0)).contains("rule out b, which has its directory /srv/db");
    has("a", DB, CONTENT);
    assertThat(onlyGroup().getNodeId()).isEqualTo("a");
    db.getTaskBuilder().clearPlacement();
    assertThat(plan().getErrors(0)).contains("swarmctl volume home shop:/srv/db NODE", VolumeNames.UNPINNED);
  }

  @Test
  void readersAboveAndBelowFollowTheWriter() {
    service("db", "/srv/db");
    service("backup", "/srv:ro");
    service("logs", "/srv//db/log/:ro");
    service("other", "/srv/db2:ro", "/:ro");
    List.of("shop:/srv", "shop:/srv/db2").forEach(name -> has("a", name, CONTENT));
    List.of("shop:/srv", DB).forEach(name -> has("b", name, CONTENT));

    assertThat(onlyGroup().getUsersList()).containsExactly("shop_db", "shop_backup", "shop_logs");
    assertThat(onlyGroup().getNodeId()).isEqualTo("b");
  }

  @Test
  void newDataGoesToTheNodeWithTheOtherPathsOfItsService() {
    ServiceSpec.Builder db = service("db", "/srv/db", "/opt/db.conf:ro");
    assertThat(plan().getWarnings(0)).contains("no node has /opt/db.conf", "swarmd.create-host-path");

    has("b", "shop:/opt/db.conf", CONTENT);
    store(HomeGroup.newBuilder().addNames(DB).addToCreate(DB).addUsers(db)
        .addAllPreferredNodeIds(onlyGroup().getPreferredNodeIdsList()));
    Task task = run(db, "b");

    assertThat(asSent(task).getServiceAnnotations().getLabelsMap()).containsEntry("swarmd.create-host-path", "/in/srv/db:true");
    Task.Builder forbidden = task.toBuilder();
    forbidden.getServiceAnnotationsBuilder().putLabels("swarmd.create-host-path", "/in/srv/db:false");
    assertThat(asSent(forbidden.build())).isEqualTo(forbidden.build());
  }

  @Test
  void lostDirectoryIsCreatedOnlyOnRequest() {
    ServiceSpec.Builder db = service("db", "/srv/db");
    store(HomeGroup.newBuilder().addNames(DB).setNodeId("a"));
    assertThat(plan().getErrors(0)).startsWith("a has lost directory /srv/db");
    Task task = run(db, "a");
    assertThat(asSent(task)).isEqualTo(task);

    control.call(_ -> VolumeHomesGrpc.newFutureStub(control.channel)
        .setHome(SetHomeRequest.newBuilder().setName(DB).setNodeId("a").setAcceptData(true).build()));
    assertThat(onlyGroup().getNodeId()).isEqualTo("a");
    assertThat(asSent(task)).isNotEqualTo(task);
  }

  @Test
  void exemptMountsAreExplainedWithoutWarnings() {
    service("proxy", "/var/run/docker.sock");
    service("agent", "/srv/agent").getGlobalBuilder();
    service("cache", "/srv/cache").getAnnotationsBuilder().putLabels(VolumeNames.UNPINNED, "/other, /in/srv/cache/");
    List.of("a", "b").forEach(node -> constrain(service(node, "/srv/etcd"), node));
    service("web", "/srv/log").getReplicatedBuilder().setReplicas(2);
    List.of("a", "b").forEach(node -> List.of("shop:/srv/etcd", "shop:/srv/log").forEach(name -> has(node, name, CONTENT)));

    assertUnpinned("/var/run/docker.sock: it is a system path", "/srv/agent: shop_agent has one on each node",
        "/srv/cache: a label of shop_cache opts out", "/srv/etcd: its services are constrained to different nodes",
        "/srv/log: the replicas of shop_web use that of their node");
  }

  @Test
  void networkFileSystemIsExemptOnlyIfAllNodesHaveIt() {
    service("db", "/srv/db");
    has("a", DB, EMPTY);
    mounts("b", CONTENT, "nas:/db", "directory", "old file");
    assertThat(onlyGroup().getNodeId()).isEqualTo("b");

    mounts("a", CONTENT, "nas:/db", "changed directory", "old file");
    assertUnpinned("/srv/db: the nodes share its file system");

    addNode("c");
    control.paths.remove("c");
    assertThat(plan().getWarningsList()).singleElement().asString().startsWith("c may have directory /srv/db");
    assertThat(plan().getGroups(0).getNodeId()).isEqualTo("a");
  }

  @Test
  void differentExportsAtOnePathAreNotShared() {
    service("db", "/srv/db");
    mounts("a", EMPTY, "nas:/a", "a");
    mounts("b", CONTENT, "nas:/b", "b");
    assertThat(onlyGroup().getNodeId()).isEqualTo("b");

    mounts("a", CONTENT, "nas:/a", "b");
    assertNeedsAChoice();
    mounts("a", CONTENT, "nas:/b", "a");
    assertNeedsAChoice();
  }

  @Test
  void emptyMountsNeedTheSameProof() {
    service("db", "/srv/db");
    mounts("a", EMPTY, "nas:/db", "one");
    mounts("b", EMPTY, "nas:/db", "other");
    assertThat(onlyGroup().getNamesList()).containsExactly(DB);

    mounts("b", EMPTY, "nas:/db", "one");
    assertUnpinned("/srv/db: the nodes share its file system");
  }

  @Test
  void oneNodeMayBeTheFileServer() {
    service("db", "/srv/db");
    mounts("a", CONTENT, "b:/srv/db", "rows");
    serves("b", "b:/srv/db", "rows");
    assertUnpinned("/srv/db: the nodes share its file system");

    mounts("a", CONTENT, "nas:/db", "rows");
    assertNeedsAChoice();
    serves("a", "b:/srv/db", "rows");
    assertNeedsAChoice();
  }

  @Test
  void mountsWithoutASourceAreNotShared() {
    ServiceSpec.Builder db = service("db", "/srv/db");
    mounts("a", EMPTY, "");
    mounts("b", CONTENT, "");
    assertThat(onlyGroup().getNodeId()).isEqualTo("b");
    mounts("a", CONTENT, "");
    assertNeedsAChoice();

    run(db, "b");
    assertThat(plan().getErrorsList()).isEmpty();
    assertThat(plan().getGroupsList()).as("a deploy does not choose").isEmpty();
  }

  @Test
  void runningServiceThatOnlySeemedToShareIsPinnedWhereItRuns() {
    run(service("db", "/srv/db"), "b");
    mounts("a", EMPTY, "nas:/a", "a");
    mounts("b", CONTENT, "nas:/b", "b");
    assertThat(onlyGroup().getNodeId()).isEqualTo("b");

    mounts("a", CONTENT, "nas:/a", "a");
    mounts("b", EMPTY, "nas:/b", "b");
    assertThat(plan().getGroupsList()).as("a home would keep it away from its data").isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"tmpfs, tmpfs, '', true", "ext4, /dev/sdb, '', true", "none, /srv/db, bind, true", "nfs, :/db, addr=nas, false",
      "cifs, //nas/db, '', false"})
  void volumeWithOptionsIsPinnedUnlessAFileServerHasIt(String type, String device, String options, boolean isPinned) {
    has("b", DB, CONTENT);
    service("db", "shop_db").getTaskBuilder().getContainerBuilder().getMountsBuilder(0).getVolumeOptionsBuilder()
        .getDriverConfigBuilder().putAllOptions(Map.of("type", type, "device", device, "o", options));

    assertThat(plan().getGroupsList()).map(PlannedHomes::getNodeId)
        .isEqualTo(isPinned ? List.of(options.equals("bind") ? "b" : "") : List.of());
  }

  @Test
  void nodeThatCannotAnswerIsNotTakenForEmpty() {
    ServiceSpec.Builder db = service("db", "/srv/db");
    control.paths.remove("b");
    assertThat(plan().getWarnings(0)).startsWith("b may have directory /srv/db");
    assertThat(plan().getGroups(0).getNamesList()).isEmpty();

    changeNode("b", node -> node.getStatusBuilder().setState(NodeStatus.State.DOWN));
    assertThat(plan().getErrors(0)).contains("it is down");
    constrain(db, "a");
    assertThat(onlyGroup().getToCreateList()).containsExactly(DB);
  }

  @Test
  void runningServiceIsPinnedWhereItRuns() {
    run(service("db", "/srv/db"), "b");
    has("a", DB, EMPTY);
    has("b", DB, CONTENT);

    assertThat(onlyGroup().getNodeId()).isEqualTo("b");
  }

  @Test
  void membersLearnOnlyAboutPathsThatTheyMayMount() {
    Team.Builder team = Team.newBuilder().setName("shop").addStacks("shop").addMembers("alice");
    team.getAllowBuilder().addMounts("/srv/db/");
    control.store.commit(Policy.EXTENSION);
    control.store.commit(new Policy(AccessPolicy.newBuilder().addTeams(team).build()).toResource(Optional.empty()));
    control.user = User.newBuilder().setName("alice").setWay(User.Way.CERTIFICATE).build();
    List<String> names = List.of("shop:/root", DB, DB + "/../../root", DB + "/link");
    names.forEach(name -> has("a", name, CONTENT));

    assertThat(control.call(_ -> LocalVolumesGrpc.newFutureStub(control.channel)
        .listLocalVolumes(ListLocalVolumesRequest.newBuilder().addAllNames(names).build())).getVolumesList())
        .map(volume -> volume.getPaths(0).getState()).containsExactly(UNKNOWN, CONTENT, UNKNOWN, UNKNOWN);
  }
}
