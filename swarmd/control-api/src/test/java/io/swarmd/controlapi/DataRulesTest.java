package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Cluster;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.LocalVolumesGrpc;
import io.swarmd.api.v1.PlanAvailabilityRequest;
import io.swarmd.api.v1.PlanDrainRequest;
import io.swarmd.api.v1.PlanDrainResponse;
import io.swarmd.api.v1.PlanHomesRequest;
import io.swarmd.api.v1.PlanHomesResponse;
import io.swarmd.api.v1.PlansGrpc;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.VolumeHomesGrpc;
import io.swarmd.model.access.Policy;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.ProjectVolume;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.release.Release;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.service.Stack;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of docs/reference/orchestration/data-safety.md, as a gRPC client meets them. */
class DataRulesTest {
  private static final String FILES = "/var/lib/postgresql/data";
  private static final String OVERRIDE = "swarmd.shared-volumes";

  private final ControlFixture control = new ControlFixture();

  @BeforeEach
  void twoNodes() {
    control.cluster(Cluster.newBuilder());
    for (String name : List.of("a", "b")) {
      Node.Builder node = Node.newBuilder().setId(name);
      node.getDescriptionBuilder().setHostname(name).setCanManage(true).setRelease(Release.CURRENT.number()).getEngineBuilder()
          .putLabels(NetworkCarrier.EXECUTOR_LABEL, "docker").putLabels(Sticky.COPIES_LABEL, "true");
      node.getStatusBuilder().setState(NodeStatus.State.READY);
      control.store.commit(node.build());
    }
  }

  @AfterEach
  void close() {
    control.close();
  }

  /** The line has the name, the image, and then variables and arguments. */
  private static ServiceSpec.Builder spec(String line, String source, String target) {
    List<String> words = List.of(line.split(" "));
    String name = words.getFirst();
    ServiceSpec.Builder spec = ControlFixture.spec(name);
    spec.getAnnotationsBuilder().putLabels(Stack.LABEL, name.substring(0, name.indexOf('_')));
    ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder().setImage(words.get(1));
    words.stream().skip(2).filter(word -> word.contains("=")).forEach(container::addEnv);
    words.stream().skip(2).filter(word -> !word.contains("=")).forEach(container::addArgs);
    container.addMountsBuilder().setType(source.startsWith("/") ? Mount.Type.BIND : Mount.Type.VOLUME).setSource(source)
        .setTarget(target);
    return spec;
  }

  private static ServiceSpec.Builder postgres(String name) {
    return spec(name + " postgres:17", "shop_data", FILES);
  }

  private static ServiceSpec.Builder on(String node, ServiceSpec.Builder spec) {
    spec.getTaskBuilder().getPlacementBuilder().clearConstraints().addConstraints("node.hostname==" + node);
    return spec;
  }

  private List<String> create(ServiceSpec.Builder spec) {
    return control.call(stub -> stub.createService(CreateServiceRequest.newBuilder().setSpec(spec).build())).getAdvice()
        .getWarningsList();
  }

  private Service stored(String name) {
    return control.store.store().view().byName(Table.SERVICE, name).iterator().next();
  }

  private UpdateServiceRequest.Builder request(String name) {
    Service service = stored(name);
    return UpdateServiceRequest.newBuilder().setServiceId(service.getId()).setServiceVersion(service.getMeta().getVersion())
        .setSpec(service.getSpec());
  }

  private List<String> update(String name, Consumer<ServiceSpec.Builder> change) {
    UpdateServiceRequest.Builder request = request(name);
    change.accept(request.getSpecBuilder());
    return control.call(stub -> stub.updateService(request.build())).getAdvice().getWarningsList();
  }

  private List<String> scale(String name, int replicas) {
    return update(name, spec -> spec.getReplicatedBuilder().setReplicas(replicas));
  }

  private List<String> label(String name, String label, String value) {
    return update(name, spec -> spec.getAnnotationsBuilder().putLabels(label, value));
  }

  private List<String> remove(String name) {
    return control.call(stub -> stub.removeService(RemoveServiceRequest.newBuilder().setServiceId(stored(name).getId()).build()))
        .getWarningsList();
  }

  private void pin(String volume) {
    control.call(_ -> VolumeHomesGrpc.newFutureStub(control.channel)
        .setHome(SetHomeRequest.newBuilder().setName(volume).setNodeId("a").build()));
  }

  private void run(ServiceSpec.Builder spec) {
    Service service = control.create(spec);
    Task.Builder task = Task.newBuilder().setId("t" + service.getId()).setServiceId(service.getId()).setSlot(1).setNodeId("a")
        .setSpec(spec.getTask()).setServiceAnnotations(spec.getAnnotations());
    task.setDesiredState(TaskState.RUNNING).getStatusBuilder().setState(TaskState.RUNNING);
    control.store.commit(task.build());
  }

  private void assertRefused(Runnable write, String text) {
    List<Service> before = List.copyOf(control.store.store().view().all(Table.SERVICE));
    assertThatThrownBy(write::run).hasMessageStartingWith("FAILED_PRECONDITION").hasMessageContainingAll(text, OVERRIDE);
    assertThat(control.store.store().view().all(Table.SERVICE)).containsExactlyElementsOf(before);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      a_db postgres:16                      | a_postgres postgres:17 A=b           | v       | /var/lib/postgresql/data
      a_one postgres                        | b_two postgis/postgis -N 50          | /srv/pg | /var/lib/postgresql/
      a_one own sh -c x; exec postgres -D /p/x | a_two own /usr/bin/postgres -D /p/x | v      | /p
      a_db own                              | a_two own                            | v       | /var/lib/mysql
      a_one own setpriv postgres -D /p      | a_two own nice postgres -D /p        | v       | /p
      a_one redis PGDATA=/p                 | a_two valkey/valkey valkey-server    | v       | /data
      a_one redis --appendonly yes | a_two redis --appendonly yes --dbfilename 2    | v       | /data
      a_one postgres PGDATA=/p/1            | a_two postgres PGDATA=/p/1/          | v       | /p
      a_one own gosu redis redis-server     | a_two own exec redis-server          | v       | /data
      a_db own:1 serve                      | a_main own:2 serve                   | v       | /srv
      """)
  void secondServerIsRefusedWithoutTheLabel(String first, String second, String source, String target) {
    create(spec(first, source, target));
    ServiceSpec.Builder next = spec(second, source, target);
    assertRefused(() -> create(next), "would corrupt the database in ");
    next.getAnnotationsBuilder().putLabels(OVERRIDE, "true");
    assertThat(create(next)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      a_one own                  | a_two own                                 | /var/lib/mysql
      a_one redis --dbfilename 1 | a_two redis --dbfilename 2                | /data
      a_one elasticsearch        | a_two tool                                | /index
      a_db postgres              | a_dump postgres pg_dump -h postgres -Fc postgres | /var/lib/postgresql/data
      a_db postgres              | a_backup-db pgbackrest                    | /var/lib/postgresql/data
      a_db postgres              | a_copy postgres pg_basebackup -U postgres -D /data | /data
      a_db a-db                  | a_backup a-backup                         | /var/lib/mysql
      a_one postgres PGDATA=/p/1 | a_two postgres PGDATA=/p/2                | /p
      """)
  void sharingOnPurposeGetsOneWarning(String first, String second, String target) {
    assertThat(create(spec(first, "v", target))).isEmpty();
    ServiceSpec.Builder next = spec(second, "v", target);
    assertThat(create(next)).singleElement().asString().contains("may write to volume v at the same time");
    assertThat(label(next.getAnnotations().getName(), "a", "b")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      a_web app serve | a_worker app work | /uploads
      a_web1 app      | a_web2 app        | /data
      a_nginx nginx   | a_php php         | /var/www
      a_one postgres  | a_two postgres    | /var/lib/postgresql/archive
      """)
  void sharingOtherFilesGetsNoWarning(String first, String second, String target) {
    ServiceSpec.Builder next = spec(second, "v", target);
    create(spec(first, "v", target));

    assertThat(create(next)).isEmpty();
    assertThat(scale(next.getAnnotations().getName(), 2)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"data, volume data", "/srv/db, directory /srv/db"})
  void constraintThatRulesOutTheDataOfAPlainServiceIsNamed(String source, String shown) {
    ServiceSpec.Builder plain = on("a", spec("my_db postgres", source, FILES));
    plain.getAnnotationsBuilder().clearLabels();
    create(plain);

    assertThat(update("my_db", spec -> spec.getTaskBuilder().clearPlacement())).isEmpty();
    assertThat(update("my_db", spec -> on("a", spec))).isEmpty();
    assertThat(update("my_db", spec -> on("b", spec))).singleElement().asString().contains("rule out a, which has its " + shown);
  }

  @Test
  void serversMayShareAVolumeThatDoesNotHoldTheirFiles() {
    for (String name : List.of("a_one", "b_two")) {
      ServiceSpec.Builder server = spec(name + " postgres PGDATA=/p/own/data", "shared", "/p");
      server.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME).setSource(name)
          .setTarget("/p/own");
      assertThat(create(server)).hasSizeLessThan(2);
    }
    assertRefused(() -> scale("a_one", 2), "volume a_one");
  }

  @Test
  void serversMayUseDifferentSubpathsOfAVolume() {
    create(inSubpath("a_one", "one"));
    create(inSubpath("b_two", "two"));
    assertRefused(() -> create(inSubpath("c_three", "two")), "b_two");
  }

  private static ServiceSpec.Builder inSubpath(String name, String subpath) {
    ServiceSpec.Builder server = postgres(name);
    server.getTaskBuilder().getContainerBuilder().getMountsBuilder(0).getVolumeOptionsBuilder().setSubpath(subpath);
    return server;
  }

  @Test
  void readersJobsAndSocketsGetNoWarning() {
    create(postgres("shop_db"));
    ServiceSpec.Builder reader = postgres("shop_reader");
    reader.getTaskBuilder().getContainerBuilder().getMountsBuilder(0).setReadonly(true);
    ServiceSpec.Builder job = spec("shop_job postgres tar", "shop_data", FILES);
    job.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
    assertThat(List.of(reader, job, spec("a_one app", "/run/a.sock", "/a"), spec("a_two app", "/run/a.sock", "/a")))
        .allSatisfy(spec -> assertThat(create(spec)).isEmpty());
  }

  @Test
  void serversOnSeparateNodesMayUseOneName() {
    create(on("a", postgres("shop_one")));
    assertThat(create(on("b", postgres("shop_two")))).isEmpty();
    assertRefused(() -> update("shop_two", spec -> on("a", spec)), "shop_one and shop_two");
  }

  @Test
  void tasksOfOneDatabaseMustNotOverlap() {
    create(postgres("shop_db"));
    assertRefused(() -> scale("shop_db", 2), "the replicas of shop_db");
    assertRefused(() -> update("shop_db", spec -> spec.getUpdateBuilder().setOrder(UpdateConfig.UpdateOrder.START_FIRST)),
        "old and new tasks");
    assertRefused(() -> label("shop_db", RolloutPolicy.UPDATE, RolloutPolicy.BLUE_GREEN), "old and new tasks");
    label("shop_db", Sticky.LABEL, "true");
    scale("shop_db", 2);
    assertRefused(() -> scale("shop_db", 3), "the replicas of shop_db");
    update("shop_db", spec -> spec.getTaskBuilder().getPlacementBuilder().setMaxReplicas(1));
    assertThat(scale("shop_db", 3)).isEmpty();
    create(spec("shop_shards postgres", "shard{{.Task.Slot}}", FILES));
    assertThat(scale("shop_shards", 3)).isEmpty();
  }

  @Test
  void replicasThatMountADatabaseForItsSocketGetOneWarning() {
    create(spec("shop_web php", "mysql", "/var/lib/mysql"));
    assertThat(scale("shop_web", 2)).singleElement().asString().startsWith("the replicas of shop_web may write to volume");
    assertThat(scale("shop_web", 3)).isEmpty();
  }

  @Test
  void storedConflictsDoNotBlockUpdates() {
    create(postgres("shop_db"));
    ServiceSpec.Builder old = postgres("shop_old");
    old.getReplicatedBuilder().setReplicas(2);
    control.store.commit(Service.newBuilder().setId("old").setSpec(old).build());
    assertThat(label("shop_old", "a", "b")).isEmpty();
    assertThat(label("shop_db", "a", "b")).isEmpty();
  }

  @Test
  void replacedServerCannotBeStartedScaledUpOrRolledBack() {
    create(postgres("shop_stopped"));
    label("shop_stopped", "swarmd.stopped", "true");
    create(postgres("shop_scaled"));
    scale("shop_scaled", 0);
    create(postgres("shop_db"));
    assertRefused(() -> label("shop_stopped", "swarmd.stopped", "false"), "remove shop_db");
    assertRefused(() -> scale("shop_scaled", 1), "remove shop_db");
    assertRefused(() -> control.call(stub -> stub.updateService(
        request("shop_scaled").setRollback(UpdateServiceRequest.Rollback.PREVIOUS).build())), "remove shop_db");
  }

  @Test
  void onlyOneOfTwoConcurrentServersIsCreated() {
    var _ = control.begin(stub -> stub.createService(CreateServiceRequest.newBuilder().setSpec(postgres("shop_db")).build()));
    assertThatThrownBy(() -> create(postgres("shop_postgres"))).hasMessageContaining("or deploy with --prune");
  }

  @Test
  void pathThatLosesItsDataIsNamed() {
    run(postgres("shop_db"));
    assertThat(update("shop_db", spec -> on("b", spec)))
        .containsExactly("the constraints of shop_db rule out a, which has its volume shop_data: its tasks wait");
    assertThat(update("shop_db", spec -> spec.getTaskBuilder().getContainerBuilder().getMountsBuilder(0).setSource("new")))
        .singleElement().asString().contains("no longer mounts volume shop_data on a at " + FILES + ", but volume new");
    assertThat(update("shop_db", spec -> spec.getTaskBuilder().getContainerBuilder().clearMounts()))
        .singleElement().asString().contains("no longer mounts volume new at ", "\"name: new\"");
  }

  private TestedObject dryRun(ServiceSpec.Builder spec) {
    return control.call(_ -> AccessGrpc.newFutureStub(control.channel)
        .testDeployment(TestDeploymentRequest.newBuilder().addServices(spec).build())).getObjects(0);
  }

  @Test
  void renamedStackLearnsOfItsOldVolumeAlsoInADryRun() {
    run(postgres("shop_db"));
    assertThat(dryRun(postgres("store_db")).getRefusal()).startsWith("shop_db and store_db would corrupt");
    ServiceSpec.Builder renamed = spec("store_db postgres", "store_data", FILES);
    List<String> planned = dryRun(renamed).getWarningsList();
    assertThat(planned).singleElement().asString().contains("its data is in volume shop_data on a", "\"name: shop_data\"");
    assertThat(create(spec("blog_web nginx", "blog_data", "/data"))).isEmpty();
    pin("shop_data");
    assertThat(remove("shop_db")).containsExactly("volume shop_data on a is kept, but no longer mounted");
    assertThat(create(renamed)).isEqualTo(planned);
  }

  @Test
  void renamedServiceLearnsOfItsGeneratedVolume() {
    pin("shop_db.1.var-data.7573befa");
    assertThat(create(spec("shop_main own", SlotVolumes.template("shop_main", "/var/data"), "/var/data")))
        .singleElement().asString().contains("\"name: shop_db.1.var-data.7573befa\"");
  }

  @Test
  void membersLearnNoNamesOfOtherTeams() {
    run(postgres("pay_hidden"));
    run(spec("pay_web app", "pay_files", "/files"));
    pin("pay2_files");
    control.store.commit(Policy.EXTENSION);
    control.store.commit(new Policy(AccessPolicy.newBuilder()
        .addTeams(Team.newBuilder().setName("shop").addStacks("shop").addMembers("alice")).build()).toResource(Optional.empty()));
    control.user = User.newBuilder().setName("alice").setWay(User.Way.CERTIFICATE).build();
    assertThatThrownBy(() -> create(postgres("shop_db"))).hasMessageContaining("another service").hasMessageNotContaining("pay");
    assertThat(create(spec("shop_tool tool", "shop_data", "/data"))).isEmpty();
    assertThat(create(spec("shop_web app", "shop_files", "/files"))).isEmpty();
    assertThat(plan(spec("shop_copy postgres", "shop_data", FILES), "pay_hidden").toString()).doesNotContain("pay");
  }

  private PlanHomesResponse plan(ServiceSpec.Builder spec, String... orphans) {
    return control.planHomes(PlanHomesRequest.newBuilder()
        .setStack("shop").addServices(spec).addNames("shop_data").addAllOrphans(List.of(orphans)).build());
  }

  @Test
  void planRefusesTheRenameOfAnyProgramWithoutPrune() {
    run(spec("shop_git gitea", "shop_data", "/data"));
    ServiceSpec.Builder renamed = spec("shop_gitea gitea", "shop_data", "/data");
    assertThat(plan(renamed, "shop_git").getErrorsList()).singleElement().asString().contains("shop_git is no longer in the");
    assertThat(plan(spec("shop_backup restic", "shop_data", "/data"), "shop_git").getErrorsList()).isEmpty();
    assertThat(plan(renamed).getErrorsList()).isEmpty();
    assertThat(plan(renamed).getGroups(0).getNodeName()).isEqualTo("a");
  }

  private PlanDrainResponse planDrain(boolean moveData) {
    return control.call(_ -> LocalVolumesGrpc.newFutureStub(control.channel)
        .planDrain(PlanDrainRequest.newBuilder().setNodeId("a").setMoveData(moveData).build()));
  }

  @Test
  void directoryOfAnotherCheckoutIsRefusedUntilItIsPinned() {
    run(spec("shop_git gitea", "/ci/1/gitea", "/data"));
    pin("shop:/ci/1/gitea");
    Home used = Homes.named("shop:/ci/1/gitea", control.store.store().view()).orElseThrow().withToCreate(false);
    control.store.commit(used.resource(Optional.of(control.store.get(Table.RESOURCE, used.id()))));
    Consumer<ServiceSpec.Builder> fromElsewhere =
        spec -> spec.getTaskBuilder().getContainerBuilder().getMountsBuilder(0).setSource("/ci/2/gitea");

    assertThatThrownBy(() -> update("shop_git", fromElsewhere))
        .hasMessageContaining("has its data in directory /ci/1/gitea on a");
    pin("shop:/ci/2/gitea");
    assertThat(update("shop_git", fromElsewhere)).singleElement().asString().contains("no longer mounts directory /ci/1/gitea");
  }

  @Test
  void directoryThatHasBecomeAVolumeIsNotReplacedByABind() {
    String volume = ProjectVolume.name("shop", "state/gitea");
    run(spec("shop_git gitea", volume, "/data"));
    pin(volume);

    assertThatThrownBy(() -> update("shop_git", spec -> spec.getTaskBuilder().getContainerBuilder().getMountsBuilder(0)
        .setType(Mount.Type.BIND).clearVolumeOptions().setSource("/ci/2/state/gitea")))
        .hasMessageContaining("has its data in volume " + volume + " on a");
  }

  @Test
  void drainAndRemovalNameTheVolumesOfTheNode() {
    run(postgres("shop_db"));
    pin("shop_data");
    pin("unused");
    assertThat(planDrain(false).getRefusal()).startsWith("a has volume shop_data (shop_db). Add --move-data");
    ChangePlan plan = control.serving(PlansTest::plans).call(_ -> PlansGrpc.newFutureStub(control.channel)
        .planAvailability(PlanAvailabilityRequest.newBuilder().setNodeId("a").setDrain(true).build()));
    assertThat(plan.getRefusal()).startsWith("a has volume shop_data (shop_db). Move data and drain");
    assertThat(planDrain(true).getToMoveMap()).containsOnlyKeys("shop_data", "unused");
    assertThat(planDrain(false).getNotesList()).containsExactly("volume unused stays on a: no service mounts it");
    UpdateNodeRequest.Builder drain = UpdateNodeRequest.newBuilder().setNodeId("a")
        .setNodeVersion(control.store.get(Table.NODE, "a").getMeta().getVersion());
    drain.getSpecBuilder().setAvailability(NodeSpec.Availability.DRAIN);
    assertThat(control.call(stub -> stub.updateNode(drain.build())).getWarningsList()).singleElement().asString()
        .contains("volume shop_data (shop_db): its tasks wait");
    assertThat(control.call(stub -> stub.removeNode(RemoveNodeRequest.newBuilder().setNodeId("a").setForce(true).build()))
        .getWarningsList()).hasSize(2).asString().contains("volume shop_data stays on a");
  }
}
