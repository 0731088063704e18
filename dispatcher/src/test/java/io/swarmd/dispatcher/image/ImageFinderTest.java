package io.swarmd.dispatcher.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.FindImageResponse.AnswerCase;
import io.swarmd.api.v1.Team;
import io.swarmd.dispatcher.Samples;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Policy;
import io.swarmd.model.image.PullFailureKind;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.StoreFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader, a store with ten nodes, and their scripted images. */
class ImageFinderTest {

  private static final String PINNED = "myapp:1@sha256:built";
  private static final String LIMIT = "toomanyrequests: you have reached your pull rate limit";

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final ScriptedNodes nodes = new ScriptedNodes();
  private ImageFinder finder = lead(1);

  private ImageFinder lead(long term) {
    return new ImageFinder(environment, term, store.store(), nodes, new Random(term));
  }

  @BeforeEach
  void setUp() {
    for (int number = 1; number <= 10; number++) {
      store.commit(node("n" + number, "x86_64"));
    }
  }

  static Node node(String id, String architecture) {
    Node.Builder node = Samples.node(id, NodeStatus.State.READY).toBuilder();
    node.setRole(id.equals("n1") ? NodeRole.MANAGER : NodeRole.WORKER);
    node.getDescriptionBuilder().setHostname(id).getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "docker");
    node.getDescriptionBuilder().getPlatformBuilder().setArchitecture(architecture).setOs("linux");
    return node.build();
  }

  private void task(String id, String nodeId, String image) {
    Task.Builder task = Samples.task(id, nodeId, TaskState.PREPARING).toBuilder();
    task.getSpecBuilder().getContainerBuilder().setImage(image);
    store.commit(task.build());
  }

  private void reaches(String id, TaskState state) {
    store.commit(Samples.in(store.store().view().get(Table.TASK, id).orElseThrow(), state));
  }

  private CompletableFuture<FindImageResponse> requestImage(FindImageRequest.Builder request) {
    String nodeId = store.store().view().get(Table.TASK, request.getTaskId()).map(Task::getNodeId).orElse("n1");
    CompletableFuture<FindImageResponse> answer = finder.find(nodeId, request.build());
    environment.runDue();
    assertThat(answer).isDone();
    return answer;
  }

  private FindImageResponse find(String taskId, String... failed) {
    return requestImage(FindImageRequest.newBuilder().setTaskId(taskId).addAllFailedNodes(List.of(failed))).join();
  }

  private String source(String taskId, String... failed) {
    FindImageResponse found = find(taskId, failed);
    assertThat(found.getAnswerCase()).as(found.toString()).isEqualTo(AnswerCase.SOURCE);
    return found.getSource().getNodeId();
  }

  private String waits(String taskId) {
    FindImageResponse found = find(taskId);
    assertThat(found.getAnswerCase()).as(found.toString()).isEqualTo(AnswerCase.WAIT);
    return found.getWait().getReason();
  }

  private CompletableFuture<FindImageResponse> afterPullFailure(String taskId, String error) {
    return requestImage(FindImageRequest.newBuilder().setTaskId(taskId).setRegistryError(error)
        .setRegistryReason(error.isEmpty() ? "" : PullFailureKind.of(500, error).name()));
  }

  private static Status status(CompletableFuture<?> failed) {
    return Status.fromThrowable(failed.exceptionNow());
  }

  private void assertPullsFromRegistry(String taskId) {
    assertThat(find(taskId).getAnswerCase()).isEqualTo(AnswerCase.ASK_REGISTRY);
  }

  @Test
  @Tag("images-between-nodes-1")
  void anImageThatOneNodeHasIsReadFromThere() {
    nodes.put("n1", PINNED, ScriptedNodes.image("built", false, 1));
    task("t2", "n2", PINNED);
    FindImageResponse found = find("t2");
    assertThat(found.getSource().getNodeName()).isEqualTo("n1");
    assertThat(found.getSource().getImage().getManifest().toStringUtf8()).isEqualTo("{built}");
    assertThat(nodes.permits.get("n1")).singleElement().satisfies(permit -> {
      assertThat(permit.getNodeId()).isEqualTo("n2");
      assertThat(permit.getPlace().getNodeId()).isEqualTo("n2");
      assertThat(permit.getImageDigest()).isEqualTo("sha256:built");
      assertThat(permit.getPermit()).isEqualTo(found.getSource().getPermit()).isNotEmpty();
    });
    assertThat(found.getSource().getPlace().getNodeId()).isEqualTo("n1");
  }

  @Test
  void aTaskPastPreparingShowsWhereItsImageIs() {
    nodes.put("n3", PINNED, ScriptedNodes.image("built", false, 1));
    task("t3", "n3", PINNED);
    reaches("t3", TaskState.RUNNING);
    task("t2", "n2", "other-name@sha256:built");
    nodes.put("n3", "other-name@sha256:built", ScriptedNodes.image("built", false, 1));
    assertThat(source("t2")).isEqualTo("n3");
    assertThat(nodes.calls).as("no other node is asked").containsExactly("describes n3 other-name@sha256:built");
  }

  @Test
  @Tag("images-between-nodes-20")
  void nodeFindsOnlyImagesOfItsOwnTasks() {
    nodes.put("n1", PINNED, ScriptedNodes.image("built", false, 1));
    task("t2", "n2", PINNED);
    CompletableFuture<FindImageResponse> foreign = finder.find("n3", FindImageRequest.newBuilder().setTaskId("t2").build());
    environment.runDue();
    assertThat(status(foreign).getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
    assertThat(nodes.permits).isEmpty();
  }

  /** When managers relay, each copy serves two readers at a time, and finished readers serve too. */
  @Test
  void nodesThatHaveReceivedServeOthers() {
    nodes.put("n1", PINNED, ScriptedNodes.image("built", false, 1));
    for (int number = 2; number <= 10; number++) {
      task("t" + number, "n" + number, PINNED);
    }
    assertThat(source("t2")).isEqualTo("n1");
    assertThat(source("t3")).isEqualTo("n1");
    assertThat(waits("t4")).isEqualTo("n2, n3 are fetching it first");
    reaches("t2", TaskState.RUNNING);
    nodes.put("n2", PINNED, ScriptedNodes.image("built", false, 1));
    assertThat(List.of(source("t4"), source("t5"), source("t6"))).containsExactlyInAnyOrder("n2", "n1", "n2");
  }

  @Test
  void nodesThatServeDirectlyFormAChain() {
    nodes.put("n1", PINNED, ScriptedNodes.image("built", false, 1));
    for (int number = 1; number <= 10; number++) {
      nodes.direct.add("n" + number);
      task("t" + number, "n" + number, PINNED);
    }
    Set<String> sources = new HashSet<>();
    for (int number = 2; number <= 10; number++) {
      sources.add(source("t" + number));
    }
    assertThat(sources).as("each serves one other").hasSize(9);
    assertThat(find("t2", "n1").hasSource()).as("all others wait for its bytes").isFalse();
  }

  /** Each service has its own search for a tag, but a node gets the image once for all of them. */
  @Test
  void chainsOfTwoServicesFormNoCycle() {
    nodes.put("n1", "myapp:1", ScriptedNodes.image("built", false, 1));
    nodes.direct.addAll(List.of("n1", "n2", "n3"));
    for (String id : List.of("a2", "a3", "b2", "b3")) {
      Task.Builder task = Samples.task(id, "n" + id.charAt(1), TaskState.PREPARING).toBuilder().setServiceId(id.substring(0, 1));
      task.getSpecBuilder().getContainerBuilder().setImage("myapp:1");
      store.commit(task.build());
    }
    assertThat(List.of(source("a2"), source("a3"), source("b3"))).containsExactly("n1", "n2", "n1");
    assertThat(source("b2")).as("n3 waits for the bytes of n2").isEqualTo("n1");
  }

  @Test
  @Tag("images-between-nodes-9")
  void aSourceThatFailedIsNotNamedAgain() {
    nodes.put("n1", PINNED, ScriptedNodes.image("built", false, 1));
    nodes.put("n3", PINNED, ScriptedNodes.image("built", false, 1));
    task("t2", "n2", PINNED);
    String first = source("t2");
    assertThat(source("t2", first)).isNotEqualTo(first).isIn("n1", "n3");
  }

  @Test
  @Tag("images-between-nodes-10")
  void withoutASourceATaskWaitsAndSaysWhy() {
    task("t2", "n2", PINNED);
    assertPullsFromRegistry("t2");
    assertThat(afterPullFailure("t2", "pull access denied for myapp").join().getWait().getReason())
        .isEqualTo("no node has it, and the registry answered: pull access denied for myapp");
    nodes.put("n1", PINNED, ScriptedNodes.image("built", false, 1));
    environment.runFor(Duration.ofSeconds(10));
    assertThat(source("t2")).isEqualTo("n1");
  }

  @Test
  void unknownTagFailsTask() {
    task("t2", "n2", "mysql:typo");
    assertPullsFromRegistry("t2");
    Status status = status(afterPullFailure("t2", "manifest unknown"));
    assertThat(status.getCode()).isEqualTo(Status.Code.NOT_FOUND);
    assertThat(status.getDescription()).contains("manifest unknown");
  }

  @Test
  @Tag("images-between-nodes-12")
  void anImageOfASilentRegistryComesFromANode() {
    nodes.put("n1", "nginx:1", ScriptedNodes.image("older", true, 1));
    nodes.put("n4", "nginx:1", ScriptedNodes.image("newer", true, 2));
    task("t2", "n2", "nginx:1");
    assertPullsFromRegistry("t2");
    assertThat(afterPullFailure("t2", "connection refused").join().getSource().getNodeId()).as("the manager").isEqualTo("n1");
  }

  @Test
  @Tag("images-between-nodes-13")
  void oneOfTenNodesPulls() {
    List<AnswerCase> answers = new ArrayList<>();
    for (int number = 1; number <= 10; number++) {
      task("t" + number, "n" + number, "nginx@sha256:web");
      answers.add(find("t" + number).getAnswerCase());
    }
    assertThat(answers).containsOnlyOnce(AnswerCase.ASK_REGISTRY).contains(AnswerCase.WAIT);
    assertThat(answers.getFirst()).isEqualTo(AnswerCase.ASK_REGISTRY);
    assertThat(waits("t2")).isEqualTo("n1 is fetching it first");
    nodes.put("n1", "nginx@sha256:web", ScriptedNodes.image("web", true, 1));
    reaches("t1", TaskState.RUNNING);
    assertThat(source("t2")).isEqualTo("n1");
  }

  @Test
  @Tag("images-between-nodes-14")
  void rateLimitedRegistryIsRetriedByOneNode() {
    task("t1", "n1", "nginx@sha256:web");
    task("t2", "n2", "nginx@sha256:web");
    assertPullsFromRegistry("t1");
    assertThat(afterPullFailure("t1", LIMIT).join().getWait().getReason()).contains(LIMIT);
    environment.runFor(Duration.ofSeconds(50));
    assertThat(waits("t1")).contains(LIMIT);
    assertThat(waits("t2")).contains(LIMIT);
    environment.runFor(Duration.ofSeconds(11));
    assertPullsFromRegistry("t2");
    assertThat(waits("t1")).isEqualTo("n2 is fetching it first");
    afterPullFailure("t2", LIMIT);
    environment.runFor(Duration.ofSeconds(70));
    assertThat(waits("t1")).as("the next pause is longer").contains(LIMIT);
  }

  @Test
  @Tag("images-between-nodes-8")
  void aTagMeansTheSameImageForAllTasksOfAServiceVersion() {
    nodes.put("n1", "myapp:1", ScriptedNodes.image("first", false, 1));
    nodes.put("n3", "myapp:1", ScriptedNodes.image("second", false, 2));
    task("t1", "n1", "myapp:1");
    task("t3", "n3", "myapp:1");
    assertThat(source("t1")).isEqualTo("n1");
    assertThat(source("t3")).as("the manager's, though the node has a later build").isEqualTo("n1");
    nodes.put("n1", "myapp:1", ScriptedNodes.image("third", false, 3));
    task("t4", "n4", "myapp:1");
    assertThat(find("t4").getSource().getImage().getDigest()).isEqualTo("sha256:first");
  }

  @Test
  void aWorkersBuildComesAfterTheRegistry() {
    nodes.put("n3", "myapp:1", ScriptedNodes.image("unpushed", false, 1));
    task("t2", "n2", "myapp:1");
    assertPullsFromRegistry("t2");
    assertThat(afterPullFailure("t2", "manifest unknown").join().getSource().getNodeId()).isEqualTo("n3");
  }

  private void resolvedTask(String id, String nodeId) {
    Task.Builder task = Samples.task(id, nodeId, TaskState.PREPARING).toBuilder();
    task.getSpecBuilder().getContainerBuilder().setImage("myapp:1").getResolvedImageBuilder().setReference("myapp:1")
        .setId("sha256:id-first").addArchitectures("amd64");
    store.commit(task.build());
  }

  @Test
  void aResolvedTagMeansItsImageWhateverHasTheTagNow() {
    nodes.put("n1", "myapp:1", ScriptedNodes.image("second", false, 2));
    resolvedTask("t2", "n2");
    assertThat(waits("t2")).contains("no node has the image that the tag was resolved to");

    nodes.put("n3", "other:1", ScriptedNodes.image("first", false, 1));
    environment.runFor(Duration.ofSeconds(10));
    assertThat(source("t2")).isEqualTo("n3");
    resolvedTask("t3", "n3");
    assertThat(find("t3").getSource().getImage().getId()).as("for an older node, which asks anyway").isEqualTo("sha256:id-first");

    store.commit(node("arm", "aarch64"));
    resolvedTask("t4", "arm");
    assertPullsFromRegistry("t4");
  }

  @Test
  @Tag("images-between-nodes-29")
  void newLeaderContinues() {
    nodes.put("n1", PINNED, ScriptedNodes.image("built", false, 1));
    task("t2", "n2", PINNED);
    assertThat(source("t2")).isEqualTo("n1");
    finder.close();
    assertThat(status(finder.find("n2", FindImageRequest.newBuilder().setTaskId("t2").build())).getCode())
        .isEqualTo(Status.Code.UNAVAILABLE);
    finder = lead(2);
    assertThat(source("t2")).isEqualTo("n1");
  }

  @Test
  @Tag("images-between-nodes-22")
  void anImageOfALabelledServiceComesFromTheRegistryAlone() {
    nodes.put("n1", PINNED, ScriptedNodes.image("built", false, 1));
    Service.Builder service = Service.newBuilder().setId("service-2");
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage(PINNED);
    service.getSpecBuilder().getAnnotationsBuilder().setName("secretive").putLabels(ServiceOption.REGISTRY_ONLY.label(), "true");
    store.commit(service.build());
    task("t2", "n2", PINNED);
    task("t3", "n3", PINNED);
    assertPullsFromRegistry("t2");
    assertPullsFromRegistry("t3");
    assertThat(afterPullFailure("t2", "connection refused").join().getWait().getReason())
        .contains(ServiceOption.REGISTRY_ONLY.label());
    assertThat(nodes.calls).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"shop_web, pay_web, SOURCE", "shop_web, web, SOURCE", "pay_db, pay_web, ASK_REGISTRY", "db, pay_web, ASK_REGISTRY"})
  void theLabelOfATeamCountsForThatTeamAlone(String labelled, String asking, AnswerCase expected) {
    store.commit(Policy.EXTENSION, new Policy(AccessPolicy.newBuilder()
        .addTeams(Team.newBuilder().setName("shop").addStacks("shop"))
        .addTeams(Team.newBuilder().setName("pay").addStacks("pay")).build()).toResource(Optional.empty()));
    Service.Builder own = Service.newBuilder().setId("service-1");
    own.getSpecBuilder().getAnnotationsBuilder().setName(asking);
    Service.Builder other = Service.newBuilder().setId("service-2");
    other.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage(PINNED);
    other.getSpecBuilder().getAnnotationsBuilder().setName(labelled).putLabels(ServiceOption.REGISTRY_ONLY.label(), "true");
    store.commit(own.build(), other.build());
    nodes.put("n1", PINNED, ScriptedNodes.image("built", false, 1));
    task("t2", "n2", PINNED);
    assertThat(find("t2").getAnswerCase()).isEqualTo(expected);
  }

  @Test
  @Tag("images-between-nodes-19")
  void noNodeIsGivenAnImageForAnotherArchitecture() {
    nodes.put("n1", "multi@sha256:index", ScriptedNodes.image("index", true, 1));
    store.commit(node("arm", "aarch64"));
    task("t1", "arm", "multi@sha256:index");
    assertPullsFromRegistry("t1");
  }

  @Test
  void unavailableNodeIsNotASource() {
    nodes.put("n1", PINNED, ScriptedNodes.image("built", false, 1));
    nodes.put("n3", PINNED, ScriptedNodes.image("built", false, 1));
    task("t2", "n2", PINNED);
    task("t4", "n4", PINNED);
    assertThat(source("t2")).isEqualTo("n1");
    nodes.away.add("n1");
    store.commit(Samples.node("n1", NodeStatus.State.DOWN));
    assertThat(source("t4")).isEqualTo("n3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"no basic auth credentials", "manifest unknown", LIMIT, "connection refused"})
  void inUpdateEachTaskPullsOnceAndFails(String error) {
    task("t1", "n1", PINNED);
    task("t2", "n2", PINNED);
    Task first = store.store().view().get(Table.TASK, "t1").orElseThrow();
    Service.Builder service = Service.newBuilder().setId(first.getServiceId()).setSpecVersion(first.getSpecVersion());
    service.getSpecBuilder().getAnnotationsBuilder().setName("web");
    service.getUpdateStatusBuilder().setState(UpdateStatus.UpdateState.UPDATING);
    store.commit(service.build());

    assertPullsFromRegistry("t1");
    assertThat(status(afterPullFailure("t1", error)).getDescription()).endsWith("the registry answered: " + error);
    assertPullsFromRegistry("t2");
  }

  @Test
  void aDigestWith429InItIsNoRateLimit() {
    task("t1", "n1", "app:1");
    assertPullsFromRegistry("t1");
    assertThat(status(afterPullFailure("t1", "Head v2/app/blobs/sha256:ab429c: no basic auth credentials")).getCode())
        .isEqualTo(Status.Code.NOT_FOUND);
  }

  @Test
  void anImageForSeveralPlatformsIsOfferedToEach() {
    store.commit(node("arm", "aarch64"));
    nodes.put("n1", PINNED, ScriptedNodes.image("built", false, 1).toBuilder().setArchitecture("amd64")
        .addAllArchitectures(List.of("amd64", "arm64")).build());
    task("t1", "arm", PINNED);
    assertThat(source("t1")).isEqualTo("n1");
  }

  @ParameterizedTest
  @CsvSource({"LIMIT, not found, false, 60", "DENIED, expired, true, 10", "OTHER, denied, false, 10", "NEWER, denied, false, 10"})
  void onlyTheCodeOfAPullErrorCounts(String code, String text, boolean isFinal, int seconds) {
    FindImageRequest report = FindImageRequest.newBuilder().setRegistryReason(code).setRegistryError(text).build();

    assertThat(SourceRules.failure(KnownImage.NOTHING.registry(), report, 0))
        .isEqualTo(new KnownImage.RegistryState.Failed(text, 1, isFinal, Duration.ofSeconds(seconds).toNanos()));
  }

  @Test
  void allTasksOfANodeShareItsTransfer() {
    nodes.put("n1", PINNED, ScriptedNodes.image("built", false, 1));
    for (int number = 1; number <= 10; number++) {
      task("t" + number, "n2", "sha256:id-built");
      assertThat(source("t" + number)).isEqualTo("n1");
    }
    task("other", "n3", "sha256:id-built");
    assertThat(source("other")).as("n2 is one reader").isEqualTo("n1");
  }

  @Test
  void aTaskNamesTheDownNodeWithItsImageAndGetsItOnceThatReturns() {
    nodes.put("n1", PINNED, ScriptedNodes.image("built", false, 1));
    task("t1", "n1", "sha256:id-built");
    reaches("t1", TaskState.RUNNING);
    setState("n1", NodeStatus.State.DOWN);
    task("t2", "n2", "sha256:id-built");
    assertThat(waits("t2")).startsWith("its image is on n1, which is down");
    assertThat(find("t2").getWait().getDownNodeId()).isEqualTo("n1");

    setState("n1", NodeStatus.State.READY);

    assertThat(source("t2")).isEqualTo("n1");
  }

  private void setState(String nodeId, NodeStatus.State state) {
    store.commit(store.store().view().get(Table.NODE, nodeId).orElseThrow().toBuilder()
        .setStatus(NodeStatus.newBuilder().setState(state)).build());
  }
}
