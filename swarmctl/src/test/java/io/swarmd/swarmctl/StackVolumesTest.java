package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.CreateHomesResponse;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.DeployStackResponse;
import io.swarmd.api.v1.HomeGroup;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.LocalVolumesGrpc;
import io.swarmd.api.v1.PlanDrainRequest;
import io.swarmd.api.v1.PlanDrainResponse;
import io.swarmd.api.v1.PlanMountsResponse;
import io.swarmd.api.v1.RemoveLocalVolumeRequest;
import io.swarmd.api.v1.RemoveLocalVolumeResponse;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeHomesGrpc;
import io.swarmd.model.data.DrainPlan;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.plan.DeclaredVolumes;
import io.swarmd.model.data.plan.HomePlan;
import io.swarmd.model.data.plan.MountPlan;
import io.swarmd.model.stack.DeployRequests;
import io.swarmd.model.stack.StackHomes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a deploy and a drain do about local volumes (docs/reference/orchestration/homes.md, 24.6). */
class StackVolumesTest {

  private static final String DB = "db: {image: db, volumes: ['data:/data']}";

  private final Map<String, LocalVolume.Builder> volumes = new TreeMap<>();
  private final ListLocalVolumesResponse.Builder answer = ListLocalVolumesResponse.newBuilder().setNodeId("m1");
  private final List<HomeGroup> made = new ArrayList<>();
  private final Map<String, List<String>> declared = new TreeMap<>();
  private final CommandLineFixture line = new CommandLineFixture(new Lists(), new Removals());
  @TempDir private Path directory;

  private final class Lists extends LocalVolumesGrpc.LocalVolumesImplBase {
    @Override
    public void listLocalVolumes(ListLocalVolumesRequest request, StreamObserver<ListLocalVolumesResponse> observer) {
      line.control.answer(observer, list(request));
    }

    @Override
    public void planDrain(PlanDrainRequest request, StreamObserver<PlanDrainResponse> observer) {
      List<LocalVolume> all = list(ListLocalVolumesRequest.getDefaultInstance()).getVolumesList();
      line.control.answer(observer, new DrainPlan(line.control.nodes.getLast(), all, _ -> Sticky.OFF).evacuation(false));
    }
  }

  private final class Removals extends VolumeHomesGrpc.VolumeHomesImplBase {
    @Override
    public void removeLocalVolume(RemoveLocalVolumeRequest request, StreamObserver<RemoveLocalVolumeResponse> observer) {
      volumes.remove(request.getName());
      line.control.answer(observer, RemoveLocalVolumeResponse.getDefaultInstance());
    }
  }

  private ListLocalVolumesResponse list(ListLocalVolumesRequest request) {
    ListLocalVolumesResponse.Builder response = answer.clone();
    (request.getNamesCount() == 0 ? List.copyOf(volumes.keySet()) : request.getNamesList())
        .forEach(name -> response.addVolumes(volume(name)));
    return response.build();
  }

  /** Runs the managers' rules for mounts and homes on the volumes of the test. */
  private List<ServiceSpec> plan(DeployStackRequest request, DeployStackResponse.Builder response) {
    Map<String, Service> stored = Maps.uniqueIndex(line.control.services, old -> old.getSpec().getAnnotations().getName());
    PlanMountsResponse mounts = MountPlan.response(
        DeployRequests.specs(request).stream().map(spec -> planMounts(spec, stored)).toList(), _ -> false);
    List<ServiceSpec> specs = DeployRequests.withMounts(DeployRequests.specs(request), mounts);
    StackHomes homes = StackHomes.plan(request, specs, stored.values(), query ->
        HomePlan.of(query.toBuilder().clearHostDirectories().build(), stored, line.control.nodes, ask -> list(ask.build())));
    response.addAllWarnings(mounts.getWarningsList()).addAllWarnings(homes.warnings(line.control.nodes.size()));
    if (homes.plan().getErrorsCount() > 0) {
      response.setOutcome(DeployStackResponse.Outcome.REJECTED).addAllErrors(homes.plan().getErrorsList());
    } else {
      made.addAll(homes.toCreate().getGroupsList());
      response.addAllHomes(homes.keptLines(CreateHomesResponse.getDefaultInstance()));
    }
    return specs;
  }

  private MountPlan planMounts(ServiceSpec spec, Map<String, Service> stored) {
    List<String> homes = volumes.values().stream().filter(LocalVolume.Builder::getHasHome).map(LocalVolume.Builder::getName)
        .toList();
    DeclaredVolumes ofImage = Optional.ofNullable(declared.get(spec.getTask().getContainer().getImage()))
        .map(paths -> DeclaredVolumes.of(List.of(ImageDescription.newBuilder().addAllVolumes(paths).build()), List.of()))
        .orElse(DeclaredVolumes.NOT_QUERIED);
    return new MountPlan(spec, Optional.ofNullable(stored.get(spec.getAnnotations().getName())).map(Service::getSpec), homes,
        ofImage);
  }

  @BeforeEach
  void twoNodes() {
    for (String name : List.of("m1", "w1")) {
      Node.Builder node = Node.newBuilder().setId(name);
      node.getDescriptionBuilder().setHostname(name);
      line.control.nodes.add(node.build());
    }
    line.deploys.rules = this::plan;
    line.environment.put("SWARM_SOCKET", directory.toString());
  }

  @AfterEach
  void close() {
    line.close();
  }

  private LocalVolume.Builder volume(String name) {
    return volumes.computeIfAbsent(name, _ -> LocalVolume.newBuilder().setName(name).setOwned(true));
  }

  private VolumeCopy.Builder copy(String name, String node) {
    return volume(name).addCopiesBuilder().setName(name).setNodeId(node).setNodeName(node).setDriver("local");
  }

  private void home(String name, String node) {
    volume(name).setHasHome(true).setNodeId(node).setNodeName(node).setState("in use");
  }

  private int deploy(String services, String... flags) throws IOException {
    Path file = Files.writeString(directory.resolve("compose.yaml"), "services:\n" + services.indent(2)
        + "volumes: {data: {}, more: {}, cache: {labels: {swarmd.home: 'false'}},"
        + " nfs: {driver_opts: {type: nfs, device: ':/new'}}}\n");
    line.control.changes.clear();
    return line.run(Stream.concat(Stream.of("stack", "deploy", "-d", "-c", file.toString(), "shop"), Stream.of(flags))
        .toArray(String[]::new));
  }

  private void assertRejected(String services, String... texts) throws IOException {
    assertThat(deploy(services)).isNotZero();
    assertThat(line.err).contains(texts);
    assertThat(line.control.changes).isEmpty();
    assertThat(made).isEmpty();
  }

  private ServiceSpec created() {
    return line.control.services.getFirst().getSpec();
  }

  /** Runs the service on w1, without homes and generated mounts. */
  private void runs(String service) throws IOException {
    line.deploys.rules = (request, _) -> DeployRequests.specs(request);
    assertThat(deploy(service)).isZero();
    line.deploys.rules = this::plan;
    line.control.services.replaceAll(stored -> stored.toBuilder().setId("db-id").build());
    volume("shop_data").addUsersBuilder().setServiceId("db-id").setServiceName("shop_db").addNodeIds("w1");
  }

  @Test
  void existingComposeDataDeterminesHomeOfItsGroup() throws IOException {
    copy("shop_data", "w1");

    assertThat(deploy(DB + "\njob: {image: db, volumes: ['data:/data', 'more:/more', 'cache:/cache', 'nfs:/nfs']}")).isZero();
    assertThat(line.out).contains("Keeping volume shop_data on w1\nKeeping volume shop_more on w1\n");
    assertThat(made).containsExactly(HomeGroup.newBuilder().addNames("shop_data").addNames("shop_more").setNodeId("w1").build());
  }

  @Test
  void groupNeedsItsDataOnOneNode() throws IOException {
    String services = DB + "\napp: {image: app, network_mode: 'service:db', volumes: ['more:/more']}";
    copy("shop_data", "w1");
    copy("shop_more", "m1");
    assertRejected(services, "volume shop_data on w1 and volume shop_more on m1");

    volume("shop_more").clearCopies();
    runs(DB);
    assertThat(deploy(services)).isZero();
    assertThat(made).containsExactly(HomeGroup.newBuilder().addNames("shop_data").addNames("shop_more").setNodeId("w1").build());
  }

  @Test
  void unclearDataStopsTheDeploy() throws IOException {
    copy("shop_data", "m1").setMeasured(true).setSize(2048).setChangedSeconds(60);
    copy("shop_more", "w1");
    assertRejected("db: {image: db, volumes: ['data:/data', 'more:/more']}", "volume shop_data on m1 and volume shop_more on w1");
    assertRejected("db: {image: db, volumes: ['more:/more'], deploy: {placement: {constraints: [node.hostname==m1]}}}",
        "the constraints of shop_db rule out w1");
    copy("shop_data", "w1");
    assertRejected(DB, "is on m1 (2 KiB, changed 1970-01-01T00:01:00Z) and w1", "swarmctl volume home shop_data NODE");
    volume("shop_data").clearCopies();
    assertRejected("""
        a: {image: db, volumes: ['data:/data'], deploy: {placement: {constraints: [node.hostname==m1]}}}
        b: {image: db, volumes: ['data:/data'], deploy: {placement: {constraints: [node.hostname==w1]}}}""",
        "shop_a and shop_b share volume shop_data");
    answer.addUnaskedBuilder().setNodeId("w1").setNodeName("w1").setReason("it is down").setAway(true);
    assertRejected(DB, "w1 may have volume shop_data, but cannot be queried (it is down)");
    answer.clearUnasked();
    home("shop_more", "m1");
    assertRejected("db: {image: db, volumes: ['more:/more']}", "is not on its home m1, but on w1");
  }

  @Test
  void dataThatComposeWroteAfterAnEarlierDeployIsNoticed() throws IOException {
    volume("shop_data").setHasHome(true);
    copy("shop_data", "w1").setMeasured(true).setSize(1).setChangedSeconds(2);
    assertThat(deploy(DB)).isZero();
    assertThat(made).containsExactly(HomeGroup.newBuilder().addNames("shop_data").setNodeId("w1").build());

    home("shop_data", "m1");
    copy("shop_data", "m1").setMeasured(true).setChangedSeconds(1);
    assertThat(deploy(DB)).isZero();
    assertThat(line.err).contains("volume shop_data has its home on m1, but another copy is newer");
  }

  @Test
  void containersOfComposeStopTheDeploy() throws IOException {
    copy("shop_data", "m1").addContainers("shop-db-1").setComposeProject("shop");
    assertRejected(DB, "in use on m1 by the container shop-db-1", "docker compose down");
    copy("shop:" + directory.resolve("rows"), "m1").addContainers("other");
    assertRejected("db: {image: db, volumes: ['./rows:/data']}", "rows is in use on m1 by the container other");
  }

  @Test
  void directoryIsPinnedToDeployingNode() throws IOException {
    assertThat(deploy("db: {image: db, volumes: ['./rows:/data', '/srv:/srv']}")).isZero();
    assertThat(made).containsExactly(HomeGroup.newBuilder().addNames("shop:" + directory.resolve("rows")).setNodeId("m1")
        .build());
  }

  @Test
  @Tag("compose-files-29")
  void warnsOfADirectoryWithoutAHomeOnSeveralNodes() throws IOException {
    String service = "web: {image: nginx, volumes: ['./site:/site', '/etc/hosts:/h'], deploy: {mode: global}}";
    assertThat(deploy(service)).isZero();
    assertThat(line.err).containsOnlyOnce("each node has its own data").contains("Warning: shop_web mounts "
        + directory.resolve("site") + " from the node that runs the task: each node has its own data there\n");

    line.control.nodes.removeLast();
    assertThat(deploy(service)).isZero();
    assertThat(line.err).isEmpty();
  }

  @Test
  void dataIsNotLeftBehindUnnoticed() throws IOException {
    runs("db: {image: db, volumes: ['/old/rows:/data']}");
    home("shop:/old/rows", "w1");
    assertThat(deploy("db: {image: db, volumes: ['./rows:/data']}")).isZero();
    assertThat(created().getTask().getContainer().getMounts(0).getSource()).isEqualTo("/old/rows");

    assertThat(deploy("db: {image: db, volumes: ['more:/data']}")).isZero();
    assertThat(line.err).contains("the stack no longer mounts directory /old/rows on w1");
  }

  @Test
  void anonymousVolumesGetHomePerReplica() throws IOException {
    assertThat(deploy("db: {image: db, volumes: [/var/data], deploy: {replicas: 2}}")).isZero();

    assertThat(created().getTask().getContainer().getMounts(0).getSource()).isEqualTo("shop_db.{{.Task.Slot}}.var-data.7573befa");
    assertThat(made).extracting(group -> String.join(" ", group.getNamesList()))
        .containsExactly("shop_db.1.var-data.7573befa", "shop_db.2.var-data.7573befa");
    assertThat(line.err).isEmpty();
  }

  @Test
  void stackThatRunsIsPinnedWithoutARestart() throws IOException {
    String service = "db: {image: db, volumes: ['data:/data', /logs]}";
    runs(service);
    ServiceSpec before = created();

    assertThat(deploy(service)).isZero();
    assertThat(made).containsExactly(HomeGroup.newBuilder().addNames("shop_data").setNodeId("w1").build());
    assertThat(created().getTask()).isEqualTo(before.getTask());
  }

  @Test
  void stickyLabelDoesNotTakeATaskAwayFromItsHome() throws IOException {
    runs(DB);
    home("shop_data", "w1");
    copy("shop_data", "m1");

    assertRejected("db: {image: db, volumes: ['data:/data'], deploy: {labels: {swarmd.sticky: 'true'},"
        + " placement: {constraints: [node.hostname==m1]}}}", "rule out w1", "volume home shop_data NODE", "It is on m1");
  }

  @Test
  void otherOptionsAreRefused() throws IOException {
    copy("shop_nfs", "w1").putOptions("type", "nfs").putOptions("device", ":/old");

    assertThat(deploy("db: {image: db, volumes: ['data:/data', 'nfs:/nfs'], deploy: {replicas: 2}}")).isEqualTo(255);
    assertThat(line.control.changes).isEmpty();
    assertThat(line.err).contains("w1 has volume shop_nfs with a different driver or options");
  }

  @Test
  void lostVolumeIsNotReportedAsKeptAndGetsNoNewService() throws IOException {
    runs(DB);
    home("shop_data", "w1");
    volume("shop_data").setProblem("w1 has lost volume shop_data");
    assertThat(deploy(DB)).isZero();
    assertThat(line.err).contains("Warning: w1 has lost volume shop_data");
    assertThat(line.out).doesNotContain("Keeping");
    Service.Builder scaledDown = line.control.services.removeFirst().toBuilder();
    scaledDown.getSpecBuilder().getReplicatedBuilder().setReplicas(0);
    line.control.services.add(scaledDown.build());
    assertRejected(DB, "w1 has lost volume shop_data", "Nothing was changed.");
  }

  @Test
  void drainNamesTheVolumes() throws IOException {
    runs(DB);
    line.control.changes.clear();
    home("shop_data", "w1");
    assertThat(line.run("node", "drain", "w1")).isNotZero();
    assertThat(line.err).contains("w1 has volume shop_data (shop_db). Add --move-data");
    assertThat(line.control.changes).isEmpty();
  }

  @Test
  void listShowsEachCopyAndKeepsLocalVolumesFromScripts() {
    home("shop_data", "w1");
    volume("shop_data").addUsersBuilder().setServiceName("shop_db");
    copy("shop_data", "m1");
    copy("shop_data", "w1").setMeasured(true).setSize(2048);

    assertThat(line.shows("volume", "ls")).containsPattern("shop_data +w1 +2 KiB +shop_db +in use\n"
        + "shop_data +m1 +unused copy; its home is w1");
    assertThat(line.shows("volume", "ls", "-q")).isEmpty();
    assertThat(line.run("volume", "rm", "--force", "shop_data", "--node", "m1")).isNotZero();
    assertThat(line.err).contains("This deletes volume shop_data with all its data on m1. Its home on w1 is kept. Continue?",
        "nothing was removed: without a terminal, confirm with --yes");
  }

  private List<Mount> updatedMounts() {
    return created().getTask().getContainer().getMountsList();
  }

  @Test
  void volumeOfTheImageGetsAHomeAndKeepsIt() throws IOException {
    declared.put("db:latest", List.of("/data/", "/tmp", "/var/log/db"));
    assertThat(deploy("db: {image: db}")).isZero();
    List<Mount> mounts = created().getTask().getContainer().getMountsList();
    assertThat(mounts).extracting(Mount::getTarget).containsExactly("/data");
    assertThat(made).singleElement().extracting(group -> group.getNames(0)).asString().startsWith("shop_db.1.data.");

    assertThat(deploy("db: {image: db, user: a}")).isZero();
    assertThat(updatedMounts()).isEqualTo(mounts);
    assertThat(deploy("db: {image: 'db:unknown'}")).isZero();
    assertThat(updatedMounts()).isEqualTo(mounts);

    declared.put("db:without", List.of());
    assertThat(deploy("db: {image: 'db:without'}")).isZero();
    assertThat(updatedMounts()).isEqualTo(mounts);
  }

  @Test
  void volumeOfTheImageIsLeftToJobsAndToFilesThatMountSomethingThere() throws IOException {
    declared.put("db:latest", List.of("/data"));

    assertThat(deploy("a: {image: db, tmpfs: /data/}\nb: {image: db, deploy: {mode: replicated-job}}")).isZero();

    assertThat(made).isEmpty();
    assertThat(line.err).doesNotContain("a VOLUME of its image");
  }

  @Test
  void serviceThatRunsWithoutTheVolumeOfItsImageGetsAWarningAndNoMount() throws IOException {
    runs("web: {image: web}");
    declared.put("web:latest", List.of("/data"));

    assertThat(deploy("web: {image: web, user: a}")).isZero();

    assertThat(updatedMounts()).isEmpty();
    assertThat(line.err).contains("on another node, a task of shop_web has an empty volume at /data (a VOLUME of its image)");
  }

  @Test
  void removalWithVolumesNamesThemAndLeavesThoseOfOthers() throws IOException {
    runs(DB);
    copy("shop_data", "w1").setStack("shop");
    copy("shop_external", "w1");
    copy("shop_shared", "w1").setStack("shop");
    volume("shop_shared").addUsersBuilder().setServiceId("other-id").setServiceName("blog_db");
    line.control.changes.clear();

    assertThat(line.run("stack", "rm", "--volumes", "shop")).isNotZero();
    assertThat(line.err).contains("This deletes all data of volume shop_data on w1").doesNotContain("external", "shared");
    assertThat(line.control.changes).isEmpty();

    assertThat(line.run("stack", "rm", "--volumes", "--yes", "shop")).as(line.err).isZero();
    assertThat(volumes).containsOnlyKeys("shop_external", "shop_shared");
  }

  @Test
  void filesThatAMoveHasLeftInTheCheckoutAreSentOnlyIfTheUserHasChangedThem() throws IOException {
    Path uploads = Files.createDirectory(directory.resolve("uploads"));
    Files.writeString(uploads.resolve("deleted since"), "old");
    String service = "web: {image: web, volumes: ['./uploads:/uploads']}";
    runs(service);
    home("shop:" + uploads, "w1");
    VolumeCopy.Builder left = copy("shop:" + uploads, "m1");

    assertThat(deploy(service)).isZero();
    assertThat(line.deploys.last().getConfigsCount() + line.deploys.last().getSecretsCount()).isZero();

    left.setIrreplaceable(true);
    assertThat(deploy(service)).isZero();
    assertThat(line.deploys.last().getConfigsCount() + line.deploys.last().getSecretsCount()).isOne();
  }

  @Test
  void removalWithVolumesKeepsOneThatHasBecomeExternalAndFindsThoseOfRemovedServices() throws IOException {
    runs(DB);
    line.control.services.replaceAll(service -> {
      Service.Builder external = service.toBuilder();
      external.getSpecBuilder().getTaskBuilder().getContainerBuilder().getMountsBuilder(0).clearVolumeOptions();
      return external.build();
    });
    copy("shop_data", "w1").setStack("shop");
    volume("shop_old.1@anonymous").setHasHome(true).setTarget("/data").setStack("shop");
    volume("shop_eu_db.1@anonymous").setHasHome(true).setTarget("/data").setStack("shop_eu");

    assertThat(line.run("stack", "rm", "--volumes", "--yes", "shop")).as(line.err).isZero();
    assertThat(volumes).containsOnlyKeys("shop_data", "shop_eu_db.1@anonymous");
  }

  @Test
  void directoryThatIsMissingOnItsNodeIsReplacedOnlyOnRequest() throws IOException {
    Path rows = Files.createDirectory(directory.resolve("rows"));
    runs("db: {image: db, volumes: ['/unmounted/rows:/data']}");
    home("shop:/unmounted/rows", "m1");
    String service = "db: {image: db, volumes: ['./rows:/data']}";
    assertRejected(service, "has its data in /unmounted/rows, which is missing", "swarmctl volume home shop:" + rows + " NODE");

    home("shop:" + rows, "m1");
    assertThat(deploy(service)).as(line.err).isZero();
    assertThat(updatedMounts()).extracting(Mount::getSource).containsExactly(rows.toString());
  }

  @Test
  void readerAboveDataFindsItAfterItsStackWasRemoved() throws IOException {
    Files.createDirectories(directory.resolve("www/uploads"));
    home("shop:/first/www", "w1");
    home("shop:/first/www/uploads", "w1");
    volume("shop:/first/www/uploads").setProjectPath("./www/uploads");

    assertThat(deploy("web: {image: nginx, volumes: ['./www:/www:ro', './www/uploads:/uploads']}")).as(line.err).isZero();
    assertThat(created().getTask().getContainer().getMountsList()).extracting(Mount::getSource)
        .containsExactly("/first/www", "/first/www/uploads");
  }

  @Test
  void dataWithinAnOldCopyIsNotSent() throws IOException {
    Path uploads = Files.createDirectories(directory.resolve("www/uploads"));
    Files.writeString(uploads.resolve("deleted since"), "1");
    String service = "db: {image: nginx, volumes: ['./www:/www:ro', './www/uploads:/uploads']}";
    runs(service);
    home("shop:" + uploads.getParent(), "w1");
    home("shop:" + uploads, "w1");
    copy("shop:" + uploads.getParent(), "m1");
    copy("shop:" + uploads, "m1").setIrreplaceable(true);

    assertThat(deploy(service)).as(line.err).isZero();
    assertThat(line.deploys.last().getConfigsCount() + line.deploys.last().getSecretsCount()).isZero();
  }

  @Test
  void removalWithVolumesDeletesWhatRestoresHaveKeptUnlessItIsPinned() throws IOException {
    runs(DB);
    copy("shop_data", "w1").setStack("shop");
    copy("shop_data.before-20270201-091500-000", "w1");
    home("shop_data.before-20270101-091500-000", "w1");

    assertThat(line.run("stack", "rm", "--volumes", "--yes", "shop")).as(line.err).isZero();
    assertThat(volumes).containsOnlyKeys("shop_data.before-20270101-091500-000");
  }
}
