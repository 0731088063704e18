package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Annotations;
import io.swarmd.api.Cluster;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.EncryptionKey;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.IPAMOptions;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListResourcesRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.LogSelector;
import io.swarmd.api.LogsGrpc;
import io.swarmd.api.Mount;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.RemoveConfigRequest;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.RemoveTaskRequest;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.SubscribeLogsMessage;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateResourceRequest;
import io.swarmd.api.UpdateSecretRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.WatchGrpc;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.CommandEnd;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.api.v1.EngineAccess;
import io.swarmd.api.v1.EngineCall;
import io.swarmd.api.v1.EngineHeader;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.PastLogs;
import io.swarmd.api.v1.PortRange;
import io.swarmd.api.v1.ScheduledCommand;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TeamStack;
import io.swarmd.api.v1.ToTask;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.HeldStreams.Responses;
import io.swarmd.model.access.Policy;
import io.swarmd.model.data.Home;
import io.swarmd.model.release.Release;
import io.swarmd.model.schedule.ExecRuns;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The calls of members, viewers and operators (docs/reference/teams/calls.md, section 2). */
class TeamCallsTest {

  private static final String STACK = "com.docker.stack.namespace";
  private static final String PRIVATE = "hunter2";

  private final ControlFixture control = new ControlFixture();
  private final AccessPolicy.Builder policy = AccessPolicy.newBuilder().addAdmins("erin").addOperators("dave").addViewers("vera")
      .addViewers("val").addTeams(team("shop").addMembers("alice").addMembers("val")).addTeams(team("pay").addMembers("bob"));
  private Service shop;
  private Service pay;

  private static Team.Builder team(String name) {
    return Team.newBuilder().setName(name).addStacks(name).addPorts(PortRange.newBuilder().setFirst(8000).setLast(8099));
  }

  @BeforeEach
  void twoTeamsRunAService() {
    control.ingress();
    control.store.commit(Policy.EXTENSION);
    apply();
    shop = as("alice").create(spec("shop_web", "shop"));
    pay = as("bob").create(spec("pay_web", "pay"));
    control.store.commit(task("s1", shop), task("p1", pay));
  }

  @AfterEach
  void close() {
    control.close();
  }

  private void apply() {
    control.store.commit(new Policy(policy.build()).toResource(control.store.store().view().get(Table.RESOURCE, Policy.ID)));
    settle();
  }

  private void settle() {
    control.environment.runFor(Duration.ofMillis(1));
  }

  private ControlFixture as(String name) {
    control.user = User.newBuilder().setName(name).setWay(User.Way.CERTIFICATE).build();
    return control;
  }

  private static ServiceSpec.Builder spec(String name, String stack) {
    ServiceSpec.Builder spec = ControlFixture.spec(name);
    spec.getAnnotationsBuilder().putLabels(STACK, stack).putLabels("ofelia.job-exec.a.command", PRIVATE);
    spec.getTaskBuilder().getContainerBuilder().addEnv("PW=" + PRIVATE).addArgs(PRIVATE).getPullOptionsBuilder()
        .setRegistryAuth(PRIVATE);
    return spec;
  }

  private static Task task(String id, Service service) {
    return Task.newBuilder().setId(id).setServiceId(service.getId()).setSlot(1).setSpec(service.getSpec().getTask())
        .setServiceAnnotations(service.getSpec().getAnnotations()).setNodeId("w1").build();
  }

  private UpdateServiceRequest.Builder change(Service service, Consumer<ServiceSpec.Builder> edit) {
    Service now = control.store.get(Table.SERVICE, service.getId());
    UpdateServiceRequest.Builder request = UpdateServiceRequest.newBuilder().setServiceId(now.getId())
        .setServiceVersion(now.getMeta().getVersion()).setSpec(now.getSpec());
    edit.accept(request.getSpecBuilder());
    return request;
  }

  private Service update(String user, UpdateServiceRequest.Builder request) {
    return as(user).call(stub -> stub.updateService(request.build())).getService();
  }

  private static Consumer<ServiceSpec.Builder> image(String image) {
    return spec -> spec.getTaskBuilder().getContainerBuilder().setImage(image);
  }

  private static void mountRoot(ServiceSpec.Builder spec) {
    spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.BIND).setSource("/").setTarget("/m");
  }

  private Secret secret(String user, String name, Map<String, String> labels) {
    return as(user).call(stub -> stub.createSecret(CreateSecretRequest.newBuilder().setSpec(SecretSpec.newBuilder()
        .setAnnotations(Annotations.newBuilder().setName(name).putAllLabels(labels)).setData(ByteString.copyFromUtf8(PRIVATE)))
        .build())).getSecret();
  }

  private List<String> services(String user) {
    return as(user).call(stub -> stub.listServices(ListServicesRequest.getDefaultInstance())).getServicesList().stream()
        .map(Table.SERVICE::objectName).toList();
  }

  private void remove(String user, Service service) {
    as(user).call(stub -> stub.removeService(RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build()));
  }

  private List<Resource> resources(String user) {
    return as(user).call(stub -> stub.listResources(ListResourcesRequest.getDefaultInstance())).getResourcesList();
  }

  private static void assertRejected(String text, ThrowingCallable call) {
    assertThatThrownBy(call).hasMessageStartingWith("PERMISSION_DENIED: ").hasMessageContaining(text);
  }

  @Test
  @Tag("teams-1")
  void withoutAPolicyEverybodyMayDoEverything() {
    control.store.store().update(tx -> {
      tx.delete(Table.RESOURCE, Policy.ID);
      return null;
    });
    settle();
    assertThat(update("nobody", change(pay, TeamCallsTest::mountRoot)).toString()).contains(PRIVATE);
    control.user = CallingUser.UNKNOWN;
    control.create(ControlFixture.spec("x"));
    assertThat(services("alice")).containsExactlyInAnyOrder("shop_web", "pay_web", "x");
  }

  @Test
  @Tag("teams-4")
  void membersListOwnAndAllowedObjects() {
    secret("bob", "pay_pw", Map.of());
    secret("erin", "tls", Map.of());
    policy.getTeamsBuilder(0).getAllowBuilder().addSecrets("tls");
    apply();
    Node.Builder node = Node.newBuilder().setId("w1");
    node.addAttachmentsBuilder().getNetworkBuilder().getSpecBuilder().getAnnotationsBuilder().setName("pay_net");
    control.store.commit(node.build());

    assertThat(services("vera")).containsExactlyInAnyOrder("shop_web", "pay_web");
    assertThat(services("alice")).containsExactly("shop_web");
    assertThat(control.call(stub -> stub.listTasks(ListTasksRequest.getDefaultInstance())).getTasksList())
        .extracting(Task::getId).containsExactly("s1");
    assertThat(control.call(stub -> stub.listSecrets(ListSecretsRequest.getDefaultInstance())).getSecretsList())
        .extracting(Table.SECRET::objectName).containsExactly("tls");
    assertThat(control.call(stub -> stub.listNetworks(ListNetworksRequest.getDefaultInstance())).getNetworksList())
        .extracting(Table.NETWORK::objectName).containsExactly("ingress");
    assertThat(control.call(stub -> stub.listNodes(ListNodesRequest.getDefaultInstance())).toString()).contains("w1")
        .doesNotContain("pay_net");
    assertRejected("user mallory may not call ListServices", () -> services("mallory"));
  }

  @Test
  @Tag("teams-5")
  void foreignServicesAreHiddenOrDenied() {
    assertThatThrownBy(() -> remove("alice", pay)).hasMessage("NOT_FOUND: service " + pay.getId() + " not found");
    assertRejected("user val may not remove service pay_web: it does not belong to a stack of team shop (shop)",
        () -> remove("val", pay));
    assertRejected("user val may not change service pay_web", () -> update("val", change(pay, image("other"))));
    assertRejected("user vera may not call RemoveService: that is for members of teams", () -> remove("vera", pay));
    assertRejected("may not remove task",
        () -> as("val").call(stub -> stub.removeTask(RemoveTaskRequest.newBuilder().setTaskId("p1").build())));

    update("alice", change(shop, image("other")));
    remove("alice", shop);
    assertThat(resources("erin")).extracting(Resource::getId).containsExactly(Policy.ID);
  }

  @Test
  @Tag("teams-6")
  @Tag("teams-7")
  @Tag("teams-9")
  void namesAreRejectedWhetherTakenOrNot() {
    assertRejected("user alice may not create service pay_web: it does not belong",
        () -> as("alice").create(spec("pay_web", "pay")));
    assertRejected("user alice may not create service pay_new: it does not belong",
        () -> as("alice").create(spec("pay_new", "shop")));
    as("alice").create(spec("Shop_db", "Shop"));
    secret("alice", "shop_x", Map.of());
    assertRejected("may not create secret x", () -> secret("alice", "x", Map.of()));
    assertThatThrownBy(() -> secret("alice", "shop_x", Map.of())).hasMessageStartingWith("ALREADY_EXISTS");
    secret("erin", "root-pw", Map.of());
    assertRejected("team shop may not", () -> secret("alice", "root-pw", Map.of(STACK, "shop")));
  }

  @Test
  @Tag("teams-8")
  void aServiceStaysWithItsTeam() {
    assertRejected("may not move service shop_web out of the stacks of team shop",
        () -> update("alice", change(shop, spec -> spec.getAnnotationsBuilder().putLabels(STACK, "pay"))));
    Service other = as("erin").create(spec("db", "pay"));
    assertRejected("may not change service db",
        () -> update("val", change(other, spec -> spec.getAnnotationsBuilder().putLabels(STACK, "shop"))));
  }

  @Test
  @Tag("teams-14")
  void theWholeSpecIsCheckedAlsoInARollback() {
    String why = "team shop may not mount /";
    assertRejected(why, () -> update("alice", change(shop, TeamCallsTest::mountRoot)));
    update("erin", change(shop, TeamCallsTest::mountRoot));
    assertRejected(why, () -> update("alice", change(shop, image("other"))));
    update("alice", change(shop, spec -> spec.getTaskBuilder().getContainerBuilder().clearMounts()));
    assertRejected(why, () -> update("alice", change(shop, spec -> {}).setRollback(UpdateServiceRequest.Rollback.PREVIOUS)));
    assertRejected(why, () -> update("alice", change(shop, spec -> {}).setRollbackTo(2)));
    update("alice", change(shop, spec -> {}).setRollbackTo(1));
  }

  @Test
  void hiddenServicesStillHoldTheirPortsAndSecrets() {
    Consumer<ServiceSpec.Builder> port =
        spec -> spec.getEndpointBuilder().addPortsBuilder().setTargetPort(80).setPublishedPort(8001);
    update("bob", change(pay, port));
    assertThatThrownBy(() -> update("alice", change(shop, port)))
        .hasMessage("INVALID_ARGUMENT: port '8001' is already in use by another service");

    Secret lent = secret("alice", "shop_pw", Map.of());
    update("erin", change(pay, spec -> spec.getTaskBuilder().getContainerBuilder().addSecretsBuilder().setSecretId(lent.getId())
        .setSecretName("shop_pw").getFileBuilder().setName("pw")));
    assertThatThrownBy(() -> as("alice").call(stub ->
        stub.removeSecret(RemoveSecretRequest.newBuilder().setSecretId(lent.getId()).build())))
        .hasMessage("FAILED_PRECONDITION: secret shop_pw is in use outside the stacks of team shop (shop)");
  }

  @Test
  void membersGiveTheirSecretsNewData() {
    Secret old = secret("alice", "shop_pw", Map.of());
    Secret next = control.call(stub -> stub.updateSecret(UpdateSecretRequest.newBuilder().setSecretId(old.getId())
        .setSecretVersion(old.getMeta().getVersion()).setSpec(old.getSpec().toBuilder().setData(ByteString.copyFromUtf8("new")))
        .build())).getSecret();
    assertThat(control.store.get(Table.SECRET, next.getId()).getSpec().getData().toStringUtf8()).isEqualTo("new");
    assertThat(control.store.get(Table.SECRET, old.getId()).getSpec().getData().toStringUtf8()).isEqualTo(PRIVATE);
  }

  @Test
  @Tag("teams-19")
  void joinTokensAreForAdmins() {
    Cluster.Builder cluster = Cluster.newBuilder();
    cluster.getRootCaBuilder().getJoinTokensBuilder().setWorker(PRIVATE).setManager(PRIVATE);
    control.cluster(cluster);
    Function<String, String> shown =
        user -> as(user).call(stub -> stub.listClusters(ListClustersRequest.getDefaultInstance())).toString();
    assertThat(Stream.of("alice", "vera", "dave").map(shown))
        .allMatch(text -> text.contains("cluster-id") && !text.contains(PRIVATE));
    assertThat(shown.apply("erin")).contains(PRIVATE);
  }

  @Test
  @Tag("teams-21")
  void viewersGetNoContentsAndMembersKeepThem() {
    Service read =
        as("val").call(stub -> stub.getService(GetServiceRequest.newBuilder().setServiceId(shop.getId()).build())).getService();
    assertThat(read).isEqualTo(shop);
    update("val", change(shop, image("other")));
    control.store.commit(ExecRuns.EXTENSION);
    control.store.commit(ExecRuns.with(List.of(ScheduledCommand.newBuilder().setName("backup")
        .setEnd(CommandEnd.newBuilder().setExitCode(1).setOutput(PRIVATE)).build()), shop.getId(), Optional.empty()));
    as("alice").call(stub -> stub.createConfig(CreateConfigRequest.newBuilder().setSpec(ConfigSpec.newBuilder()
        .setAnnotations(Annotations.newBuilder().setName("shop_conf")).setData(ByteString.copyFromUtf8(PRIVATE))).build()));

    Function<String, List<String>> everything = user -> Stream.of(resources(user),
        control.call(stub -> stub.listServices(ListServicesRequest.getDefaultInstance())),
        control.call(stub -> stub.listTasks(ListTasksRequest.getDefaultInstance())),
        control.call(stub -> stub.listConfigs(ListConfigsRequest.getDefaultInstance()))).map(String::valueOf).toList();
    assertThat(everything.apply("alice")).allMatch(text -> text.contains(PRIVATE));
    assertThat(everything.apply("vera")).noneMatch(text -> text.contains(PRIVATE));
    assertThat(everything.apply("vera").getFirst()).contains("busybox", "backup").doesNotContain(Policy.ID);
    assertThat(resources("bob")).isEmpty();
  }

  @Test
  void membersChangeNoResource() {
    update("alice", change(shop, image("other")));
    Home home = Home.undecided(shop.getSpec().getAnnotations().getName() + ".1@").on("w1", "w1");
    control.store.commit(Home.EXTENSION);
    control.store.commit(home.resource(Optional.empty()));
    BiFunction<String, Resource, Message> write = (user, next) -> as(user).call(stub -> stub.updateResource(
        UpdateResourceRequest.newBuilder().setResourceId(next.getId()).setAnnotations(next.getAnnotations())
            .setResourceVersion(control.store.get(Table.RESOURCE, next.getId()).getMeta().getVersion()).build()));

    assertThatThrownBy(() -> write.apply("alice", control.store.get(Table.RESOURCE, shop.getId())))
        .hasMessageContaining("is the history of a service");
    Resource moved = home.on("m1", "m1").resource(Optional.empty());
    assertThatThrownBy(() -> write.apply("alice", moved)).hasMessageContaining("is the home of a volume");
    assertThatThrownBy(() -> write.apply("bob", moved)).hasMessageStartingWith("NOT_FOUND");
  }

  @Test
  @Tag("teams-22")
  void operatorsDrainAndRemoveWorkers() {
    Cluster.Builder cluster = Cluster.newBuilder();
    cluster.getRootCaBuilder().setCaKey(ByteString.copyFromUtf8(PRIVATE));
    control.cluster(cluster);
    NodeDescription.Builder swarmd = NodeDescription.newBuilder().setCanManage(true).setRelease(Release.CURRENT.number());
    control.store.commit(Node.newBuilder().setId("w1").setDescription(swarmd).build(),
        Node.newBuilder().setId("m9").setRole(NodeRole.MANAGER).build());
    Function<NodeSpec.Builder, Message> update = spec -> control.call(stub -> stub.updateNode(UpdateNodeRequest.newBuilder()
        .setNodeId("w1").setNodeVersion(control.store.get(Table.NODE, "w1").getMeta().getVersion()).setSpec(spec).build()));
    Function<String, Message> remove = id ->
        control.call(stub -> stub.removeNode(RemoveNodeRequest.newBuilder().setNodeId(id).build()));

    as("dave");
    var _ = update.apply(NodeSpec.newBuilder().setAvailability(NodeSpec.Availability.DRAIN)
        .setAnnotations(Annotations.newBuilder().putLabels("team", "pay")));
    assertRejected("may not change the role of node", () -> update.apply(NodeSpec.newBuilder().setDesiredRole(NodeRole.MANAGER)));
    assertRejected("more than the availability",
        () -> update.apply(NodeSpec.newBuilder().setMembership(NodeSpec.Membership.ACCEPTED)));
    assertRejected("may not remove node", () -> remove.apply("m9"));
    assertThat(control.store.get(Table.CLUSTER, "cluster-id").getBlacklistedCertificatesMap()).isEmpty();
    var _ = remove.apply("w1");
    assertThat(control.store.get(Table.CLUSTER, "cluster-id").getRootCa()).isEqualTo(cluster.getRootCa());
    assertThat(control.store.get(Table.TASK, "p1").getSpec()).isEqualTo(pay.getSpec().getTask());
  }

  private Responses<WatchMessage> watch(String user, List<Message> messages) {
    WatchRequest.Builder request = WatchRequest.newBuilder().setIncludeOldObject(true);
    Stream.of("service", "secret", "cluster", Policy.ID)
        .forEach(kind -> request.addEntriesBuilder().setKind(kind).setActionValue(7));
    Responses<WatchMessage> answers = new Responses<>(messages);
    WatchGrpc.newStub(as(user).channel).watch(request.build(), answers);
    settle();
    messages.clear();
    return answers;
  }

  @Test
  @Tag("teams-20")
  void watchesAreFilteredLikeLists() {
    List<Message> member = new ArrayList<>();
    List<Message> viewer = new ArrayList<>();
    watch("alice", member);
    watch("vera", viewer);
    update("bob", change(pay, image("other")));
    secret("bob", "pay_pw", Map.of());
    apply();
    assertThat(member).isEmpty();
    control.cluster(Cluster.newBuilder().addUnlockKeys(EncryptionKey.newBuilder().setKey(ByteString.copyFromUtf8(PRIVATE))));
    secret("alice", "shop_pw", Map.of());
    assertThat(member.toString()).contains("shop_pw", "cluster-id").doesNotContain(PRIVATE);
    assertThat(viewer.toString()).contains("pay_web", "old_object", "pay_pw").doesNotContain(PRIVATE, Policy.ID);

    Service moving = as("erin").create(spec("db", "shop"));
    member.clear();
    update("erin", change(moving, spec -> image("after").accept(spec.setAnnotations(spec("db", "pay").getAnnotations()))));
    assertThat(member.toString()).contains("WATCH_ACTION_REMOVE").doesNotContain("after");
  }

  private Responses<SubscribeLogsMessage> logs(String user, LogSelector.Builder selector) {
    Responses<SubscribeLogsMessage> answers = new Responses<>(new ArrayList<>());
    LogsGrpc.newStub(as(user).channel).subscribeLogs(SubscribeLogsRequest.newBuilder().setSelector(selector).build(), answers);
    settle();
    return answers;
  }

  private Responses<FromTask> connect(String user, OpenConnection.Builder open, ToTask... more) {
    Responses<FromTask> answers = new Responses<>(new ArrayList<>());
    StreamObserver<ToTask> call = TaskConnectionsGrpc.newStub(as(user).channel).connect(answers);
    call.onNext(ToTask.newBuilder().setOpen(open).build());
    Stream.of(more).forEach(call::onNext);
    settle();
    return answers;
  }

  private static OpenConnection.Builder port(String task) {
    return OpenConnection.newBuilder().setTaskId(task).setPort(80);
  }

  @Test
  @Tag("teams-17")
  void logsAndConnectionsAreOfOwnTasks() {
    assertThat(logs("alice", LogSelector.newBuilder().addServiceIds(shop.getId()).addTaskIds("p1")).end).startsWith("NOT_FOUND");
    assertThat(logs("val", LogSelector.newBuilder().addServiceIds(pay.getId())).end).contains("may not read the logs of service");
    assertThat(logs("alice", LogSelector.newBuilder().addNodeIds("w1")).end).startsWith("PERMISSION_DENIED");
    assertThat(logs("vera", LogSelector.newBuilder().addTaskIds("s1")).end).startsWith("PERMISSION_DENIED");
    assertThat(connect("alice", port("p1")).end).isEqualTo("NOT_FOUND: task p1 not found");
    assertThat(connect("val", port("p1")).end).contains("may not connect to task pay_web.1");
    assertThat(connect("alice", port("s1").setDriver(DriverCall.getDefaultInstance())).end).contains("anything but a task");
    control.store.commit(task("s2", update("erin", change(shop, TeamCallsTest::mountRoot))));
    assertThat(connect("alice", port("s2")).end).contains("may not connect to task shop_web.1: team shop may not mount /");
    assertThat(control.streams.received).isEmpty();

    policy.getTeamsBuilder(0).getQuotaBuilder().setMemoryBytes(1 << 30); // the task has no limit
    apply();
    assertThat(logs("alice", LogSelector.newBuilder().addServiceIds(shop.getId())).end).isEmpty();
    assertThat(connect("alice", port("s1")).end).isEmpty();
    assertThat(control.streams.received).hasSize(2);
  }

  @Test
  void pastLogsAreLimitedToOwnStacksWhileTheyAreOwn() {
    TeamStack ofPay = TeamStack.newBuilder().setTeam("pay").setStack("pay").build();
    SubscribeLogsRequest request =
        SubscribeLogsRequest.newBuilder().setPast(PastLogs.newBuilder().addStacks("pay").addOnlyOf(ofPay)).build();
    Responses<SubscribeLogsMessage> answers = new Responses<>(new ArrayList<>());
    LogsGrpc.newStub(as("alice").channel).subscribeLogs(request, answers);
    settle();
    assertThat(((SubscribeLogsRequest) control.streams.received.getFirst()).getPast().getOnlyOfList())
        .containsExactly(TeamStack.newBuilder().setTeam("shop").setStack("shop").build());
    assertThat(answers.end).isEmpty();

    policy.getTeamsBuilder(0).setStacks(0, "other");
    apply();

    assertThat(answers.end).startsWith("PERMISSION_DENIED");
  }

  /** Sends the body in two parts; returns the call's result and the part of the body forwarded to the node. */
  private String exec(String user, String body) {
    control.streams.received.clear();
    ByteString bytes = ByteString.copyFromUtf8(body);
    return connect(user, port("s1").setEngine(EngineAccess.getDefaultInstance()),
        ToTask.newBuilder().setCall(EngineCall.newBuilder().setMethod("POST").setTarget("/v1.41/containers/c/exec")
            .addHeaders(EngineHeader.newBuilder().setName("content-length").setValue("" + bytes.size()))).build(),
        ToTask.newBuilder().setData(bytes.substring(0, 6)).build(), ToTask.newBuilder().setData(bytes.substring(6)).build()).end
        + control.streams.received.stream().map(part -> ((ToTask) part).getData().toStringUtf8()).collect(Collectors.joining());
  }

  @Test
  void membersRunNoPrivilegedCommands() {
    String plain = "{\"Privileged\":false,\"Cmd\":[\"echo\",\"\\\"Privileged\\\":true\"]}";
    assertThat(exec("alice", plain)).isEqualTo(plain);
    assertThat(exec("erin", "{\"Privileged\":true}")).isEqualTo("{\"Privileged\":true}");
    for (String body : List.of("{\"Privileged\":true}", "{\"Privileged\":false, \"privileged\" : true}")) {
      assertThat(exec("alice", body))
          .isEqualTo("PERMISSION_DENIED: user alice may not run a privileged command: that is for admins");
    }
    assertThat(exec("alice", "{\"Privile\\u0067ed\":true}")).startsWith("INVALID_ARGUMENT").doesNotContain("true");
  }

  @Test
  @Tag("teams-28")
  void aRemovedMemberLosesCallsAndStreams() {
    List<Message> narrowed = new ArrayList<>();
    Responses<?> stillViewer = watch("val", narrowed);
    List<Responses<?>> streams = List.of(watch("alice", new ArrayList<>()), connect("alice", port("s1")),
        logs("alice", LogSelector.newBuilder().addTaskIds("s1")));
    Responses<?> ofPay = connect("bob", port("p1"));
    policy.getTeamsBuilder(0).clearMembers();
    apply();

    assertThat(streams).allMatch(stream -> stream.end.startsWith("PERMISSION_DENIED"));
    assertThat(control.streams.cancelled).isEqualTo(2);
    assertThat(ofPay.end + stillViewer.end).isEmpty();
    assertRejected("may not call UpdateService", () -> update("alice", change(shop, image("other"))));
    update("erin", change(shop, image("other")));
    assertThat(narrowed.toString()).contains("other").doesNotContain(PRIVATE);
  }

  @Test
  @Tag("teams-28")
  void aPolicyThatIsNotCommittedYetCountsForWrites() {
    policy.getTeamsBuilder(0).clearMembers();
    control.store.store().update(tx ->
        tx.update(Table.RESOURCE, new Policy(policy.build()).toResource(tx.get(Table.RESOURCE, Policy.ID))));
    assertRejected("may not create secret shop_x", () -> secret("alice", "shop_x", Map.of()));
  }

  @Test
  @Tag("teams-34")
  void rootIsNeverLockedOut() {
    policy.clear();
    apply();
    assertRejected("may not call", () -> services("erin"));
    control.user = User.newBuilder().setName("root").setWay(User.Way.SOCKET).setOwnsMachine(true).build();
    control.call(stub -> AccessGrpc.newFutureStub(control.channel).applyPolicy(
        ApplyPolicyRequest.newBuilder().setPolicy(policy.addAdmins("erin")).build()));
    assertThat(services("erin")).hasSize(2);
  }

  @Test
  void aStoredLoginDoesNotFollowTheImageToAnotherRegistry() {
    assertThat(update("alice", change(shop, image("shop/app:2"))).getSpec().toString()).contains("registry_auth");
    assertThat(update("alice", change(shop, image("registry.example/app:1"))).getSpec().toString())
        .doesNotContain("registry_auth");
  }

  @Test
  void aTeamHasALimitOfBytesAndOfAddresses() {
    policy.getTeamsBuilder(0).getQuotaBuilder().setStoreBytes(1 << 20);
    apply();
    Function<String, CreateConfigRequest> config = name -> CreateConfigRequest.newBuilder().setSpec(ConfigSpec.newBuilder()
        .setAnnotations(Annotations.newBuilder().setName(name)).setData(ByteString.copyFrom(new byte[400_000]))).build();
    Stream.of("shop_a", "shop_b").forEach(name -> as("alice").call(stub -> stub.createConfig(config.apply(name))));
    assertThatThrownBy(() -> as("alice").call(stub -> stub.createConfig(config.apply("shop_c"))))
        .hasMessageContaining("team shop may not have more than 1").hasMessageContaining("quota.store");
    as("bob").call(stub -> stub.createConfig(config.apply("pay_a")));
    String first = as("alice").call(stub -> stub.listConfigs(ListConfigsRequest.newBuilder()
        .setFilters(ListConfigsRequest.Filters.newBuilder().addNames("shop_a")).build())).getConfigs(0).getId();
    as("alice").call(stub -> stub.removeConfig(RemoveConfigRequest.newBuilder().setConfigId(first).build()));
    as("alice").call(stub -> stub.createConfig(config.apply("shop_c")));
    assertRejected("quota.store", () -> as("alice").call(stub -> stub.createConfig(config.apply("shop_d"))));

    IntFunction<CreateNetworkRequest> network = number -> CreateNetworkRequest.newBuilder().setSpec(NetworkSpec.newBuilder()
        .setAnnotations(Annotations.newBuilder().setName("shop_" + number))
        .setIpam(IPAMOptions.newBuilder().addConfigs(IPAMConfig.newBuilder().setSubnet("10." + number + ".0.0/16")))).build();
    IntStream.rangeClosed(1, 4).forEach(number -> as("alice").call(stub -> stub.createNetwork(network.apply(number))));
    assertThatThrownBy(() -> as("alice").call(stub -> stub.createNetwork(network.apply(5))))
        .hasMessageContaining("team shop may not have more than 262144 addresses");
  }
}
