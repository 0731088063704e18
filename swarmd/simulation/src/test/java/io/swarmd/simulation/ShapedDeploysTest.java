package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.v1.ApplyStackRequest;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.FailedPage;
import io.swarmd.api.v1.RollBackStackRequest;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.model.rollout.RequestCounts.Counts;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.stack.RevisionText;
import io.swarmd.model.time.WireTime;
import io.swarmd.simulation.DeployedStack.Program;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deploys of applications as users build them: behind a proxy, with only a published port, or with uploads. */
@Tag("longer")
class ShapedDeploysTest {

  private final DeployedStack shop = new DeployedStack(1, 1);
  private final Map<String, Counts> counted = new HashMap<>();
  private final Map<String, Long> failedCarts = new HashMap<>();

  @BeforeEach
  void countLikeAProxy() {
    shop.swarm.cluster.managers().forEach(manager -> manager.setProxyCounts(new RequestCounts() {
      @Override
      public Optional<Counts> of(String taskId) {
        return Optional.of(counted.getOrDefault(taskId, new Counts(0, 0)));
      }

      @Override
      public List<FailedPage> failedPages(String taskId) {
        FailedPage.Builder cart = FailedPage.newBuilder().setRoute("shop.test").setHost("shop.test").setPath("/cart");
        return Stream.ofNullable(failedCarts.get(taskId)).map(count -> cart.setCount(count).build()).toList();
      }
    }));
  }

  private void request(String path, int times) {
    Task web = shop.serving("web").orElseThrow();
    long bad = shop.status(web, path) >= 500 ? times : 0;
    counted.merge(web.getId(), new Counts(bad, times), Counts::plus);
    if (bad > 0) {
      failedCarts.merge(web.getId(), bad, Long::sum);
    }
  }

  private ServiceSpec.Builder web(int version, Program program, String... dependencies) {
    return shop.spec("web", version, program, dependencies);
  }

  private ServiceSpec.Builder app(int version, Program program) {
    return shop.spec("app", version, program);
  }

  private ServiceSpec.Builder published(int version, Program program) {
    ServiceSpec.Builder spec = app(version, program);
    spec.getEndpointBuilder().addPortsBuilder().setPublishedPort(81).setTargetPort(DeployedStack.PORT);
    return spec;
  }

  private static ServiceSpec.Builder mounting(ServiceSpec.Builder spec, String source) {
    spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.BIND).setSource(source).setTarget("/files");
    return spec;
  }

  private static ServiceSpec.Builder labelled(ServiceSpec.Builder spec, String label, String value) {
    spec.getAnnotationsBuilder().putLabels(label, value);
    return spec;
  }

  private static ServiceSpec.Builder ordered(ServiceSpec.Builder spec, UpdateConfig.UpdateOrder order) {
    spec.getUpdateBuilder().setParallelism(1).setOrder(order);
    return labelled(spec, DeployLabels.VERIFY, "true");
  }

  private void given(ServiceSpec.Builder... specs) {
    StackRevision revision = shop.deploy(specs);
    assertThat(revision.getGood()).as(RevisionText.detail(revision)).isTrue();
    shop.outages.clear();
  }

  private void switchTo(ServiceSpec.Builder... specs) {
    shop.submit(shop.request(specs));
    shop.await(() -> shop.newest().getState() == State.WATCHING);
    shop.advance(2);
  }

  /** The deploy must fail before a client that waits is told of success. */
  private StackRevision rejected(ServiceSpec.Builder... specs) {
    shop.submit(shop.request(specs));
    shop.await(() -> shop.newest().getState() != State.APPLYING);
    assertThat(shop.newest().getState()).isNotEqualTo(State.WATCHING);
    StackRevision revision = shop.outcome();
    assertThat(revision.getRestored()).isTrue();
    assertThat(Duration.between(WireTime.instant(revision.getCreatedAt()), WireTime.instant(revision.getFailure().getAt())))
        .isLessThan(Duration.ofSeconds(30));
    return revision;
  }

  @ParameterizedTest
  @CsvSource({"ERRORS, 500", "WRONG_HOST, 400"})
  void versionThatRespondsWorseOnItsPublishedPortGetsNoTraffic(Program program, int status) {
    given(published(1, Program.GOOD));

    StackRevision revision = rejected(published(2, program));

    assertThat(revision.getFailure().getMessage()).startsWith("the new version of service shop_app responds on port 8080")
        .endsWith("with status " + status);
    assertThat(RevisionText.exposure(revision, revision.getSteps(0)).orElseThrow()).endsWith("without traffic.");
    assertThat(RevisionText.wayOut(revision).orElseThrow()).contains("--accept-changes");
    assertThat(shop.outages).isEmpty();
  }

  @Test
  void missingPublishedPortIsNoChangeToAccept() {
    given(published(1, Program.GOOD));

    StackRevision revision = shop.deploy(published(2, Program.WRONG_PORT));

    assertThat(RevisionText.wayOut(revision).orElseThrow()).startsWith("Clients use port 8080: listen on 0.0.0.0:8080")
        .doesNotContain("--accept-changes");
  }

  @ParameterizedTest
  @CsvSource({"ERRORS, 1", "WRONG_HOST, 1", "ERRORS, 2"})
  void applicationBehindAProxyIsRejectedByName(Program program, int proxyVersion) {
    given(app(1, Program.GOOD), web(1, Program.PROXY, "app"));

    assertThat(rejected(app(2, program), web(proxyVersion, Program.PROXY, "app")).getFailure().getService())
        .isEqualTo("shop_app");
    assertThat(shop.outages).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1, app", "2, app", "2, ''"})
  void applicationWithoutHttpIsCheckedThroughItsProxy(int proxyVersion, String dependency) {
    String[] dependencies = dependency.isEmpty() ? new String[0] : new String[] {dependency};
    given(app(1, Program.FAST_CGI), web(1, Program.PROXY, dependencies));

    StackRevision revision = rejected(app(2, Program.FAST_CGI_ERRORS), web(proxyVersion, Program.PROXY, dependencies));

    assertThat(revision.getFailure().getMessage())
        .isEqualTo("since the new version of service shop_app has traffic, shop_web responds to shop.test with status 500");
    assertThat(shop.outages.get("web")).isLessThan(20);
    given(app(3, Program.FAST_CGI), web(proxyVersion, Program.PROXY, dependencies));
  }

  @Test
  void versionBehindPooledConnectionsIsWatchedOnceItHasRequests() {
    given(app(1, Program.GOOD), web(1, Program.POOLING_PROXY, "app"));
    request("/cart", 10);

    switchTo(app(2, Program.BROKEN_CART), web(1, Program.POOLING_PROXY, "app"));
    for (int second = 0; second < 120 && shop.newest().getState() == State.WATCHING; second++) {
      request("/cart", 5);
      shop.advance(1);
    }

    assertThat(shop.outcome().getRestored()).isTrue();
    assertThat(shop.running()).containsExactly("app:1", "web:1");
  }

  @Test
  void rollbackBehindPooledConnectionsTakesEffectAtOnce() {
    given(app(1, Program.GOOD), web(1, Program.POOLING_PROXY, "app"));
    given(app(2, Program.BROKEN_CART), web(1, Program.POOLING_PROXY, "app"));

    shop.<ApplyStackResponse>call((api, observer) ->
        api.rollBackStack(RollBackStackRequest.newBuilder().setStack(DeployedStack.NAME).build(), observer));
    shop.await(() -> shop.newest().getState() == State.WATCHING);
    shop.advance(8);

    assertThat(shop.status(shop.serving("web").orElseThrow(), "/cart")).isEqualTo(200);
    assertThat(shop.outcome().getGood()).isTrue();
  }

  @Test
  void httpsServerIsCheckedOverTls() {
    given(published(1, Program.HTTPS));

    assertThat(rejected(published(2, Program.HTTPS_ERRORS)).getFailure().getMessage()).contains("(HTTPS, Host: ")
        .endsWith("with status 500");
    assertThat(shop.deploy(published(3, Program.GOOD)).getFailure().getMessage()).contains("does not respond on port");
    given(published(4, Program.HTTPS));
    assertThat(shop.outages).isEmpty();
  }

  @Test
  void wrongPortInTraefiksLabelsIsRejected() {
    var _ = shop.swarm.cluster.leader().orElseThrow().store().orElseThrow().update(tx -> tx.create(Table.SECRET,
        InternalSecrets.with(ProxySecrets.SETTINGS, DoorSettings.newBuilder().setTraefikLabels(true).build(), Optional.empty())));
    ServiceSpec.Builder app = labelled(app(1, Program.GOOD), "traefik.enable", "true");
    labelled(app, "traefik.http.routers.app.rule", "Host(`shop.test`)");
    String portLabel = "traefik.http.services.app.loadbalancer.server.port";
    given(labelled(app, portLabel, Integer.toString(DeployedStack.PORT)));

    StackRevision revision = shop.deploy(labelled(app, portLabel, "9999"));

    assertThat(revision.getRestored()).isTrue();
    assertThat(revision.getFailure().getMessage()).contains("9999");
  }

  private ServiceSpec.Builder routed(String routes) {
    return labelled(app(1, Program.GOOD), Route.LABEL, routes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.test:9999 plain, b.test:9999 plain", "a.test:8080 plain, b.test:9999 plain", "c.test:9999 plain"})
  void wrongPortOfARouteIsRejectedBeforeAnyWrite(String routes) {
    given(routed("a.test:8080 plain, b.test:8080 plain"));

    shop.submit(shop.request(routed(routes), web(1, Program.GOOD)));
    StackRevision revision = shop.outcome();

    assertThat(RevisionText.detail(revision))
        .isEqualTo("service shop_app cannot serve its new route: it does not listen on port 9999, only on 8080; kept revision 1");
    assertThat(RevisionText.detail(revision.toBuilder().clearSteps().build())).as("old revisions lose their steps")
        .endsWith("kept revision 1");
    assertThat(RevisionText.wayOut(revision).orElseThrow()).contains("--accept-changes").doesNotContain("longer to start");
    assertThat(revision.getStepsList()).noneMatch(DeployStep::hasStartedAt);
    assertThat(shop.deploy(routed("c.test:8080 plain")).getGood()).isTrue();
  }

  @Test
  void routeChangesIfTheNodeCannotTellThePorts() {
    given(routed("a.test:8080 plain, b.test:8080 plain"));
    shop.swarm.cluster.managers().forEach(manager -> manager.setTaskProbes((_, _) -> new CompletableFuture<>()));

    StackRevision revision = shop.deploy(routed("a.test:8080 plain, b.test:9999 plain"));

    assertThat(revision.getGood()).isTrue();
    assertThat(revision.getWarningsList()).isEmpty();
  }

  @Test
  void newRouteOrPublishedPortThatNothingListensOnWarns() {
    String problem = "service shop_app does not listen on port ";

    assertThat(shop.deploy(published(1, Program.WRONG_PORT)).getWarningsList()).singleElement().asString()
        .startsWith(problem + "8080, only on 8081");
    assertThat(shop.deploy(routed("a.test:8080 plain")).getWarningsList()).noneMatch(warning -> warning.startsWith(problem));
    assertThat(shop.deploy(routed("a.test:8080 plain, b.test:9999 plain")).getWarningsList()).singleElement().asString()
        .startsWith(problem + "9999, only on 8080");
    assertThat(shop.deploy(web(1, Program.SLOW)).getWarningsList()).isEmpty();
  }

  @Test
  void proxyThatTheFileLeavesOutIsCheckedToo() {
    given(app(1, Program.FAST_CGI), web(1, Program.PROXY));

    shop.submit(shop.request(app(2, Program.FAST_CGI_ERRORS)).setPrune(false));
    StackRevision revision = shop.outcome();

    assertThat(revision.getFailure().getMessage())
        .contains("shop_app has traffic, shop_web responds to shop.test with status 500");
    assertThat(shop.running()).containsExactly("app:1", "web:1");
  }

  @Test
  void siteThatIsSlowWhenTheDeployIsSubmittedIsCheckedAllTheSame() {
    given(app(1, Program.FAST_CGI), web(1, Program.PROXY));

    shop.timesOut = _ -> true;
    shop.submit(shop.request(app(2, Program.FAST_CGI_ERRORS), web(1, Program.PROXY)));
    shop.timesOut = _ -> false;

    assertThat(shop.outcome().getRestored()).isTrue();
  }

  @Test
  void routeThatNeverRespondsRejectsNoVersion() {
    shop.timesOut = _ -> true;
    given(web(1, Program.GOOD));

    assertThat(shop.deploy(web(2, Program.GOOD)).getGood()).isTrue();
  }

  @Test
  void timeoutsBetweenErrorsDoNotDelayTheRejection() {
    given(web(1, Program.GOOD));
    shop.timesOut = task -> Program.of(task.getSpec()) == Program.ERRORS && shop.swarm.environment.now().getEpochSecond() % 4 < 2;

    assertThat(rejected(web(2, Program.ERRORS)).getFailure().getMessage()).endsWith("with status 500");
  }

  @Test
  void proxyMayFailWhileItsApplicationRestarts() {
    given(mounting(app(1, Program.FAST_CGI), "/srv/files"), web(1, Program.PROXY));

    given(mounting(app(2, Program.FAST_CGI), "/srv/files"), web(1, Program.PROXY));
    rejected(mounting(app(3, Program.FAST_CGI_ERRORS), "/srv/files"), web(1, Program.PROXY));
  }

  @Test
  void serviceThatStopsFirstIsRestoredWithinSeconds() {
    given(mounting(web(1, Program.GOOD), "/srv/files"));

    StackRevision revision = rejected(mounting(web(2, Program.ERRORS), "/srv/files"));

    assertThat(revision.getSteps(0).getNoOverlapReason()).contains("/files", "start-first");
    assertThat(shop.outages.get("web")).isLessThan(30);
  }

  @ParameterizedTest
  @CsvSource({"/files, true", "/files:false, false", "true, false"})
  void directoryThatTheFirstDeployHasCreatedIsNoChange(String label, boolean isUnchanged) {
    given(labelled(mounting(web(1, Program.GOOD), "/srv/files"), "swarmd.create-host-path", label));

    assertThat(shop.submit(shop.request(mounting(web(1, Program.GOOD), "/srv/files"))).getUnchanged()).isEqualTo(isUnchanged);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void workerThatAlreadyKeepsCrashingUndoesNoGoodVersion(boolean isBetweenCrashes) {
    ServiceSpec.Builder worker = shop.spec("worker", 1, Program.CRASHES_SOON);
    shop.deploy(web(1, Program.GOOD), worker);
    shop.await(() -> shop.serving("worker").isEmpty());
    shop.await(() -> shop.serving("worker").isPresent() == isBetweenCrashes);

    StackRevision revision = shop.deploy(web(2, Program.GOOD), worker);

    assertThat(revision.getFailure().getService()).isEqualTo("shop_worker");
    assertThat(revision.getRestored()).isFalse();
    assertThat(shop.running()).contains("web:2").doesNotContain("web:1");
  }

  @Test
  void taskThatIsStillLoadingGetsMinutes() {
    given(published(1, Program.GOOD));

    StackRevision revision = shop.deploy(published(2, Program.LOADING));

    assertThat(revision.getGood()).isTrue();
    assertThat(revision.getChanges()).isEqualTo("app (image registry.example/app:2-LOADING)");
    assertThat(RevisionText.checked(revision.getSteps(0)).orElseThrow()).contains("listens on port 8080", "without an error");
    assertThat(shop.outages).isEmpty();
  }

  @Test
  void orderChoosesOnlyTheOrder() {
    given(mounting(web(1, Program.GOOD), "/srv/files"), app(1, Program.GOOD));

    StackRevision good = shop.deploy(ordered(mounting(web(2, Program.SLOW), "/srv/files"), UpdateConfig.UpdateOrder.START_FIRST),
        ordered(app(2, Program.GOOD), UpdateConfig.UpdateOrder.STOP_FIRST));
    assertThat(good.getStepsList()).extracting(DeployStep::getNoOverlapReason)
        .containsExactly("", "its update order is stop-first");
    rejected(ordered(mounting(web(3, Program.ERRORS), "/srv/files"), UpdateConfig.UpdateOrder.START_FIRST),
        ordered(app(3, Program.GOOD), UpdateConfig.UpdateOrder.STOP_FIRST));

    assertThat(shop.running()).containsExactly("app:2", "web:2");
    assertThat(shop.outages).doesNotContainKey("web");
  }

  @Test
  void systemFilesPreventNoOverlap() {
    given(mounting(web(1, Program.GOOD), "/etc/localtime"));

    assertThat(shop.deploy(mounting(web(2, Program.SLOW), "/etc/localtime")).getGood()).isTrue();
    assertThat(shop.outages).isEmpty();
  }

  @Test
  void acceptedChangeCountsForOneDeploy() {
    given(web(1, Program.GOOD));
    ApplyStackRequest.Builder request = shop.request(web(2, Program.WRONG_HOST));
    request.getOptionsBuilder().setAcceptChanges(true);
    shop.submit(request);
    assertThat(shop.outcome().getGood()).isTrue();

    rejected(web(3, Program.ERRORS));
    shop.rollBack(1);
    assertThat(shop.view().history().getRevisionsList()).map(RevisionText::detail).contains("rolled back by revision 4");
  }

  @Test
  void labelChoosesThePathOrNone() {
    given(web(1, Program.GOOD), app(1, Program.GOOD), shop.spec("db", 1, Program.GOOD));

    shop.deploy(web(2, Program.GOOD), labelled(app(2, Program.GOOD), DeployLabels.PATH, "none"),
        shop.spec("db", 2, Program.GOOD));
    assertThat(shop.requested).containsExactly("web");

    shop.submit(shop.request(labelled(web(3, Program.BROKEN_CART), DeployLabels.PATH, "/cart")).setPrune(false));
    assertThat(shop.outcome().getFailure().getMessage()).endsWith("responds to shop.test at /cart with status 500");
  }

  @Test
  void newVersionIsNotRejectedWhileTheOldOneFailsToo() {
    given(web(1, Program.GOOD));
    shop.submit(shop.request(web(2, Program.GOOD)));
    shop.isProviderDown = true;
    shop.advance(60);
    shop.isProviderDown = false;

    assertThat(shop.outcome().getGood()).isTrue();
  }

  @Test
  void versionThatTheWatchCannotCheckIsNotGood() {
    given(web(1, Program.GOOD));
    switchTo(web(2, Program.GOOD));
    shop.isProviderDown = true;

    StackRevision revision = shop.outcome();

    assertThat(RevisionText.state(revision)).isEqualTo("unverified");
    assertThat(revision.getGood()).isFalse();
    assertThat(shop.running()).containsExactly("web:2");
  }

  @Test
  void watchStartsAgainAfterATaskIsLost() {
    ServiceSpec.Builder workers = shop.spec("worker", 1, Program.WORKER);
    workers.getReplicatedBuilder().setReplicas(2);
    given(onManager(web(1, Program.GOOD)), workers);
    switchTo(onManager(web(2, Program.BROKEN_CART)), workers);
    shop.swarm.crash("w1", true);
    shop.advance(75);
    assertThat(shop.newest().getState()).isEqualTo(State.WATCHING);

    request("/cart", 10);

    assertThat(shop.outcome().getRestored()).isTrue();
  }

  private static ServiceSpec.Builder onManager(ServiceSpec.Builder spec) {
    spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.role==manager");
    return spec;
  }

  @Test
  void pageThatBothVersionsFailOnlyWarns() {
    given(web(1, Program.BROKEN_CART));
    switchTo(web(2, Program.BROKEN_CART));
    request("/cart", 6);
    request("/", 2);

    StackRevision revision = shop.outcome();

    assertThat(revision.getGood()).isTrue();
    assertThat(revision.getWarningsList()).containsExactly("shop.test/cart fails, as it did with the old version");
  }

  @Test
  void pageThatFailedBeforeIsKnownWithoutAnOldTask() {
    given(app(1, Program.BROKEN_CART), web(1, Program.PROXY));
    request("/", 1000);
    request("/cart", 1);
    switchTo(mounting(app(2, Program.BROKEN_CART), "/srv/files"), web(1, Program.PROXY));
    shop.advance(20);
    request("/cart", 6);

    assertThat(shop.outcome().getGood()).isTrue();
  }

  @Test
  void rarePageThatOnlyTheNewVersionFailsRestoresTheStack() {
    given(app(1, Program.GOOD), web(1, Program.PROXY));
    switchTo(app(2, Program.BROKEN_CART), web(1, Program.PROXY));
    request("/", 18);
    request("/cart", 2);

    assertThat(shop.outcome().getFailure().getMessage())
        .isEqualTo("the new version of service shop_app responds to shop.test/cart with status 500, and the old one does not");
    assertThat(shop.running()).containsExactly("app:1", "web:1");
  }

  @Test
  void errorsOnTheProxyRestoreAnApplicationThatStoppedFirst() {
    given(mounting(app(1, Program.GOOD), "/srv/files"), web(1, Program.PROXY));
    switchTo(mounting(app(2, Program.BROKEN_CART), "/srv/files"), web(1, Program.PROXY));
    shop.advance(20);
    request("/cart", 6);

    assertThat(shop.outcome().getFailure().getMessage()).isEqualTo("since the new version of service shop_app has traffic, "
        + "shop_web failed 6 of its last 6 requests, such as shop.test/cart");
  }

  @Test
  void serviceStopsFirstIfItsNetworkLacksAddresses() {
    ServiceSpec.Builder first = app(1, Program.GOOD);
    ServiceSpec.Builder second = app(2, Program.GOOD);
    Stream.of(first, second).forEach(spec -> spec.getReplicatedBuilder().setReplicas(35));
    given(first);

    ApplyStackRequest.Builder request = shop.request(second);
    request.getOptionsBuilder().setDryRun(true);

    assertThat(shop.submit(request).getRevision().getSteps(0).getNoOverlapReason())
        .isEqualTo("network app has too few addresses for both versions");
  }
}
