package io.swarmd.interop.page;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.Timestamp;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.dockerapi.http.HttpEndpoint.Listener;
import io.swarmd.web.Browser;
import io.swarmd.web.FakeManager;
import io.swarmd.web.TestObjects;
import io.swarmd.web.WebPage;
import io.swarmd.web.access.Access;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The web UI in a real browser. Screenshots are written to {@code target/page}. */
@Timeout(400)
class PageInBrowserTest {

  private static final Path SCREENSHOTS = Path.of("target", "page");
  private static final String HARMFUL = "shop_<img src=x onerror=alert(1)>";
  private static final String LONG_ERROR = "starting container failed: "
      + "failed to create task: /usr/local/lib/modules/a-name-without-any-end/".repeat(8);
  private static final int SLASH = 191;
  private static final int TAB = 9;
  private static final int ENTER = 13;

  private static Browser browser;
  private final Service harmful = TestObjects.service("harmful", HARMFUL, 2);
  private FakeManager manager;
  private WebPage page;

  @BeforeAll
  static void startBrowser() throws Exception {
    assumeTrue(Browser.program().isPresent(), "no chromium: nobody looks at the page");
    Files.createDirectories(SCREENSHOTS);
    browser = Browser.start();
  }

  @AfterAll
  static void stopBrowser() throws IOException {
    if (browser != null) {
      browser.close();
    }
  }

  @BeforeEach
  void start() throws IOException {
    manager = new FakeManager();
    serve(new Access.ThisMachine());
  }

  private void serve(Access access) throws IOException {
    page = WebPage.start(new WebPage.Settings(new Listener.Tcp("127.0.0.1", 0, Optional.empty()), access, "m1", true),
        manager::channel);
    browser.size(1440, 900, false);
    browser.scheme("light");
  }

  @AfterEach
  void stop() {
    page.close();
    manager.close();
  }

  private void deploySome() {
    manager.put(TestObjects.swarm(5, 6, 20));
    manager.put(harmful, TestObjects.task("harmful1", harmful, 1, "w1", TaskState.RUNNING),
        TestObjects.waiting("harmful2", harmful, 2, "no suitable node (insufficient resources on 5 nodes)"),
        TestObjects.failed("harmful3", harmful, 1, "w2", "task: non-zero exit (1)", 60));
  }

  private void open(String path) {
    browser.open("about:blank");
    browser.open("http://localhost:" + page.port() + "/" + path);
  }

  /** Waits for texts. Fails if the page reports an error. */
  private static void shows(String... texts) {
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(browser.text()).contains(texts).doesNotContain("Page error"));
  }

  private static void press(String button) {
    browser.evaluate("[...document.querySelectorAll('button')].find(one => one.textContent === '" + button + "').click()");
  }

  @Test
  void itFollowsChangesOfTheSwarm() {
    deploySome();
    open("");
    shows("1 problem", HARMFUL, "1 task pending");
    manager.put(TestObjects.task("harmful2", harmful, 2, "w2", TaskState.RUNNING));
    shows("No problems: 22 tasks running");
    manager.put(TestObjects.down(TestObjects.node("w2", NodeRole.WORKER)));
    shows("w2 has been down for 3 min");
  }

  @Test
  void partialUpgradeIsShownAsProblem() throws IOException {
    manager.put(running("m1", NodeRole.MANAGER, "0.5.20270105.080000"), running("m2", NodeRole.MANAGER, ""),
        running("w1", NodeRole.WORKER, "0.1.20261230.235959"));
    open("");
    shows("m2, w1 still run 0.4.20261230.235959 or 0.3: the upgrade to 0.5.20270105.080000 is incomplete; new features wait");
    browser.screenshot(SCREENSHOTS.resolve("upgrade.png"), true);
    manager.put(running("m2", NodeRole.MANAGER, "0.5.20270105.080000"), running("w1", NodeRole.WORKER, "0.5.20270105.080000"));
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(browser.text()).doesNotContain("incomplete", "0.5.2027"));
    open("#/node/w1");
    shows("swarmd version", "0.5.20270105.080000");
  }

  /** @param version empty for the last release that reports none */
  private static Node running(String name, NodeRole role, String version) {
    Node.Builder node = TestObjects.node(name, role).toBuilder();
    node.getDescriptionBuilder().setCanManage(true).setKnowsTeams(true).setVersion(version)
        .setRelease(version.isEmpty() ? 0 : version.startsWith("0.5.") ? 5 : 4);
    return node.build();
  }

  @Test
  void aCanaryIsShownAndPromoted() throws IOException {
    Service.Builder waiting = TestObjects.service("s1", "web", 2).toBuilder();
    waiting.getSpecVersionBuilder().setIndex(7);
    waiting.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.canary.errors", "80/metrics bad all");
    waiting.getUpdateStatusBuilder().setState(UpdateState.PAUSED).setMessage("1 of 2 tasks runs the new version");
    waiting.getRolloutBuilder().getTrialBuilder().setVersion(7).addCanarySlots(1);
    Service web = waiting.build();
    manager.put(TestObjects.node("m1", NodeRole.MANAGER), web, TestObjects.task("t2", web, 2, "m1", TaskState.RUNNING),
        TestObjects.task("t1", web, 1, "m1", TaskState.RUNNING).toBuilder().setSpecVersion(web.getSpecVersion()).build());
    open("#/service/s1");
    shows("A new version is awaiting promotion", "1 of 2 tasks runs the new version", "Canaries", "7.5 % of 40 requests");
    browser.screenshot(SCREENSHOTS.resolve("canary.png"), true);

    press("Promote");
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(manager.serviceUpdates()).singleElement()
        .matches(update -> update.getSpec().getAnnotations().containsLabels("swarmd.promote")));
  }

  @ParameterizedTest
  @CsvSource({"swarm, Services", "services, 4/4", "service/harmful, Why 1 task is pending", "node/w1, Preview drain",
      "networks, 10.0.1.0/24", "volumes, pending creation: no node has it", "names, Configs", "events, was deployed"})
  void everyPageFitsPhoneAndEscapesNames(String path, String text) throws IOException {
    deploySome();
    manager.put(TestObjects.network("n1", HARMFUL, "10.0.1.0/24"), TestObjects.secret("x1", HARMFUL),
        TestObjects.volume("v1", HARMFUL, "no node has it"), TestObjects.volume("v2", "data", ""));
    browser.size(390, 844, true);
    browser.scheme("dark");
    open("#/" + path);
    shows(text, HARMFUL);
    assertThat(browser.evaluate("document.querySelectorAll('main img').length").asInt()).isZero();
    assertThat(browser.evaluate("document.documentElement.scrollWidth").asInt()).isLessThanOrEqualTo(390);
    browser.screenshot(SCREENSHOTS.resolve("phone-" + path.replaceFirst("/.*", "") + ".png"), true);
  }

  @Test
  void aServiceShowsWhyTasksWaitAndTheirLogs() throws IOException {
    deploySome();
    open("#/service/harmful");
    shows("insufficient resources on 2 nodes: m2 (0.5 of 1.5 CPUs left)", "non-zero exit (1)", "failed");
    press("Show logs");
    shows("listening on port 80", "GET /cart 200", "<img src=x onerror=alert(1)>");
    browser.screenshot(SCREENSHOTS.resolve("service.png"), true);
  }

  /** The fake leader has two points of memory, and one of CPU and of sent bytes. */
  @Test
  void usageIsShownInListsAndAsCurves() throws IOException {
    Service busy = TestObjects.service("s1", "busy", 2);
    manager.put(TestObjects.node("m1", NodeRole.MANAGER), TestObjects.node("w1", NodeRole.WORKER), busy,
        TestObjects.task("t1", busy, 1, "m1", TaskState.RUNNING), TestObjects.task("t2", busy, 2, "w1", TaskState.RUNNING));
    open("");
    shows("25% CPU, 64 MiB used");
    open("#/services");
    shows("25%\t64 MiB");
    open("#/node/w1");
    shows("No usage data. Usage data comes within 20 s");
    open("#/service/s1");
    shows("25%\t64 MiB\t-\t0 B/s", "-\t-\t-\t-", "1 task has no usage data");
    assertThat(browser.evaluate("[...document.querySelectorAll('.curve .grid + path')].map(one => one.getAttribute('d')).join()")
        .asText()).isEqualTo("M900 50.0h0,M890 100.0h0L900 36.0,");
    browser.screenshot(SCREENSHOTS.resolve("usage.png"), true);
  }

  @Test
  void buttonRollsBackToEarlierVersion() throws IOException {
    Service.Builder changed = harmful.toBuilder().setPreviousSpec(harmful.getSpec());
    changed.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("shop:2");
    changed.getUpdateStatusBuilder().setState(UpdateState.PAUSED)
        .setMessage("update paused due to failure or early termination of task t9: <b>1</b>");
    manager.put(TestObjects.node("m1", NodeRole.MANAGER), changed.build());
    open("#/service/harmful");
    shows("image shop:2", "paused: task t9: <b>1</b>");
    browser.screenshot(SCREENSHOTS.resolve("versions.png"), true);
    browser.evaluate("[...document.querySelectorAll('td button')].find(one => one.textContent === 'Roll back').click()");
    await().atMost(WAIT_TIMEOUT).untilAsserted(() ->
        assertThat(manager.serviceUpdates()).extracting(UpdateServiceRequest::getRollbackTo).containsExactly(1L));
  }

  /** Its only task has failed and will not be replaced. */
  @Test
  void serviceIsShownAsProblemUntilItRuns() throws IOException {
    Service rejected = TestObjects.service("rejected", "shop_rejected", 1);
    manager.put(TestObjects.node("m1", NodeRole.MANAGER), rejected,
        TestObjects.failed("r1", rejected, 1, "m1", LONG_ERROR, 1200));
    open("");
    shows("1 problem", "0 of 1 running; the last failure: starting container failed", "(20 min ago)");
    open("#/service/rejected");
    shows("0/1 running", "shop_rejected.1", "20 min", "failed");
    assertThat(browser.text()).doesNotContain("No past tasks");
    int narrowest = browser.evaluate("Math.min(...[...document.querySelectorAll('th')].filter(head => head.offsetWidth > 0)"
        + ".map(head => head.offsetWidth))").asInt();
    assertThat(narrowest).as("the narrowest column of %s", SCREENSHOTS.resolve("rejected.png")).isGreaterThanOrEqualTo(90);
    browser.screenshot(SCREENSHOTS.resolve("rejected.png"), true);
    Task begun = TestObjects.task("r2", rejected, 1, "m1", TaskState.STARTING);
    manager.put(begun.toBuilder().setStatus(begun.getStatus().toBuilder()
        .setTimestamp(Timestamp.newBuilder().setSeconds(Instant.now().getEpochSecond()))).build());
    open("");
    shows("1 service starting");
  }

  @Test
  void invisibleCharactersAreEscaped() {
    Service coloured = TestObjects.service("coloured", "web", 1);
    manager.put(TestObjects.node("m1", NodeRole.MANAGER), coloured,
        TestObjects.failed("c1", coloured, 1, "m1", "\u001b[31mred\u202eder\rno", 60));
    open("");
    shows("\\u001b[31mred\\u202eder\\rno");
  }

  @Test
  void theEffectOfDrainingIsShownFirst() throws IOException {
    deploySome();
    open("#/node/w1");
    shows("worker, active");
    press("Preview drain");
    shows("1 task would be pending", "1 task moves to m2", "Drain now");
    browser.screenshot(SCREENSHOTS.resolve("node.png"), true);
    press("Drain now");
    shows("drained", "Activate");
  }

  @Test
  void supportsKeyboardNavigation() {
    deploySome();
    open("");
    shows("w1");
    browser.press("/", SLASH);
    browser.type("w2");
    await().atMost(WAIT_TIMEOUT).until(() -> browser.evaluate("document.querySelectorAll('.node').length").asInt() == 1);
    for (int presses = 0; presses < 20 && !browser.evaluate("document.activeElement.matches('.node a')").asBoolean(); presses++) {
      browser.press("Tab", TAB);
    }
    browser.press("Enter", ENTER);
    shows("Preview drain");
    assertThat(browser.evaluate("document.querySelector('h1').textContent").asText()).isEqualTo("w2");
  }

  @Test
  void itShowsLostConnectionsAndReconnects() throws IOException {
    deploySome();
    open("");
    shows("w1");
    manager.disconnect();
    shows("This manager is not responding", "w1");
    manager.reconnect();
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(browser.text()).doesNotContain("is not responding"));
    page.close();
    shows("Disconnected from swarmd on m1 since", "w1");
    browser.screenshot(SCREENSHOTS.resolve("lost.png"), false);
  }

  @Test
  void loggedInUserSeesSwarm() throws IOException {
    deploySome();
    page.close();
    serve(new Access.Login("at three in the morning"));
    open("");
    shows("Password");
    for (String typed : List.of("a guess", "at three in the morning")) {
      browser.evaluate("document.getElementById('password').select()");
      browser.type(typed);
      browser.press("Enter", ENTER);
      shows(typed.equals("a guess") ? "the password is wrong" : "w1");
    }
  }

  @ParameterizedTest
  @CsvSource({"1440, 900, light", "1440, 900, dark", "390, 844, light"})
  void manyNodesAndTasksAreToBeSeenAtOnce(int width, int height, String scheme) throws IOException {
    manager.put(TestObjects.swarm(200, 40, 10_000));
    manager.put(TestObjects.down(TestObjects.node("w17", NodeRole.WORKER)));
    browser.size(width, height, width < 400);
    browser.scheme(scheme);
    open("");
    shows("w17 has been down", "; 50 tasks ran there", "w197");
    assertThat(browser.evaluate("document.querySelectorAll('.node').length").asInt()).isEqualTo(200);
    browser.screenshot(SCREENSHOTS.resolve("many-" + width + "-" + scheme + ".png"), false);
  }
}
