package io.swarmd.interop.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.HistoryEvent;
import io.swarmd.api.v1.ListEventsResponse;
import io.swarmd.api.v1.ListStatusesResponse;
import io.swarmd.api.v1.LossEffect;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.dockerapi.http.HttpEndpoint.Listener;
import io.swarmd.model.time.WireTime;
import io.swarmd.testtools.Needs;
import io.swarmd.web.Browser;
import io.swarmd.web.FakeManager;
import io.swarmd.web.TestObjects;
import io.swarmd.web.TestRevisions;
import io.swarmd.web.WebPage;
import io.swarmd.web.access.Access;
import io.swarmd.web.access.OneTimeLink;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The web UI in a real browser, with a fake manager. {@code WebJobsTest} has real nodes. */
@Timeout(400)
@Needs("chromium")
@Tag("on-change")
class PageInBrowserTest {

  private static final String HARMFUL = "shop_<img src=x onerror=alert(1)>";
  private static final int SLASH = 191;

  private static Browser browser;

  private final Service harmful = TestObjects.service("harmful", HARMFUL, 2);
  private final OneTimeLink link = new OneTimeLink();
  private FakeManager manager;
  private WebPage page;
  private WebUser user;

  @BeforeAll
  static void startBrowser() throws IOException {
    browser = Browser.start(List.of());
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
    manager.put(TestObjects.swarm(5, 6, 20));
    manager.put(harmful, TestObjects.task("harmful1", harmful, 1, "w1", TaskState.RUNNING),
        TestObjects.waiting("harmful2", harmful, 2, "no suitable node (insufficient resources on 5 nodes)"),
        TestObjects.failed("harmful3", harmful, 1, "w2", "\u001b[31mred\u202eder\rno " + "a-name-without-end/".repeat(20), 60));
    report(Stream.of(pending(harmful).setTaskId("harmful3")));
    manager.respond(ChangePlan.newBuilder().addChanges("2 tasks are stopped").build());
    serve(new Access.ThisMachine(link));
    user.opensLink(link.fragment());
  }

  private void serve(Access access) throws IOException {
    serve(access, false);
  }

  private void serve(Access access, boolean manage) throws IOException {
    page = WebPage.start(new WebPage.Settings(new Listener.Tcp("127.0.0.1", 0, Optional.empty()), access, "m1", true, manage),
        manager::channel);
    user = new WebUser(browser, "http://localhost:" + page.port());
    user.usesDesktop();
  }

  @AfterEach
  void stop() {
    browser.open("about:blank");
    page.close();
    manager.close();
  }

  private static ObjectStatus.Builder pending(Service service) {
    return ObjectStatus.newBuilder().setKind("service").setId(service.getId()).setServiceId(service.getId())
        .setName(service.getSpec().getAnnotations().getName()).setState("Pending").setLevel(ObjectStatus.Level.WARNING)
        .setReason("no suitable node").setCause("placement");
  }

  private void report(Stream<ObjectStatus.Builder> statuses) {
    manager.respond(ListStatusesResponse.newBuilder().addAllStatuses(statuses.map(ObjectStatus.Builder::build).toList()).build());
  }

  @Test
  void overviewAndNodesShowWhatAFailureWouldCost() {
    ListStatusesResponse.Builder response = ListStatusesResponse.newBuilder();
    response.getForecastBuilder().addNodesBuilder().setNodeId("w1")
        .addEffects(LossEffect.newBuilder().setLasting(true).setText("data without a backup: shop_data"))
        .addEffects(LossEffect.newBuilder().setText("down until restarted elsewhere: " + HARMFUL));
    manager.respond(response.build());

    user.opens("").sees("No problems", "If a node fails", "Data without a backup: shop_data");
    user.opens("nodes").sees("Labels", "If a node fails").audits("losses");
    user.opens("node/w1").sees("If this node fails", "Down until restarted elsewhere: " + HARMFUL);
  }

  @Test
  void overviewGroupsProblemsAndNeverLooksHealthyWithoutAConnection() {
    user.opens("").sees("1 problem", HARMFUL, "GET /cart 200");

    report(IntStream.rangeClosed(1, 20).mapToObj(number -> pending(TestObjects.service("p" + number, "queue" + number, 1))));
    user.sees("20 problems", "queue20");
    assertThat(user.texts(".problem h2")).containsExactly("queue1");

    report(Stream.empty());
    user.sees("No problems");
    manager.disconnect();
    user.sees("This manager is not responding", "Overview Unknown", "w1");
    manager.reconnect();
    user.sees("No problems");
    page.close();
    user.sees("Disconnected from m1", "Overview Unknown", "w1");
  }

  @Test
  void pagesFitAPhoneAndKeepNamesAsText() {
    manager.put(TestObjects.network("n1", HARMFUL, "10.0.1.0/24"), TestObjects.secret("x1", HARMFUL),
        TestObjects.volume("v1", HARMFUL, "no node has it"));
    manager.respond(ListEventsResponse.newBuilder()
        .addEvents(HistoryEvent.newBuilder().setKind("service").setName(HARMFUL).setText("created")
            .setAt(WireTime.timestamp(Instant.now()))).build());
    user.usesPhone();

    new TreeMap<>(Map.of("swarm", "Recent events", "services", "Pending 1", "service/harmful", "\\u001b[31mred\\u202eder\\rno",
        "node/w1", "Drain", "networks", "10.0.1.0/24", "volumes", "Cluster volumes", "secrets", "Configs",
        "timeline", "Details"))
        .forEach((path, text) -> {
          user.opens(path).sees(text, HARMFUL).audits("phone-" + path.replaceFirst("/.*", ""));
          assertThat(user.texts("main img")).isEmpty();
        });
    user.clicks("Menu").sees("Secrets", "Timeline");
  }

  @Test
  void canaryIsShownWithItsErrorsAndPromoted() {
    Service.Builder waiting = TestObjects.service("s1", "trial", 2).toBuilder();
    waiting.getSpecVersionBuilder().setIndex(7);
    waiting.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.canary.errors", "80/metrics bad all");
    waiting.getRolloutBuilder().getTrialBuilder().setVersion(7).addCanarySlots(1);
    Service web = waiting.build();
    manager.put(web, TestObjects.task("t2", web, 2, "m1", TaskState.RUNNING),
        TestObjects.task("t1", web, 1, "m1", TaskState.RUNNING).toBuilder().setSpecVersion(web.getSpecVersion()).build());

    user.opens("service/trial").sees("Canary 1/1 yes 7.5% of 40 requests", "25% 64 MiB \u2013 0 B/s").audits("canary")
        .clicks("Promote").clicks("Promote").sees("Dismiss");

    assertThat(manager.serviceUpdates()).singleElement()
        .matches(update -> update.getSpec().getAnnotations().containsLabels("swarmd.promote"));
  }

  @Test
  void trialOfADeployHasNoPromoteButton() {
    Service.Builder verified = harmful.toBuilder();
    verified.getRolloutBuilder().setOfDeploy(true).getTrialBuilder().setVersion(1);
    manager.put(verified.build());
    user.opens("service/harmful").sees("Managers verify the new version");
    assertThat(user.texts(".heading button")).contains("Scale").doesNotContain("Promote");
  }

  @Test
  void failedDeployLeadsToItsDiffAndARollback() {
    manager.respond(TestRevisions.history(HARMFUL).build());
    manager.respond(TestRevisions.diff());
    manager.respond(TestRevisions.rollback(DeployStep.Action.UPDATE).build());
    report(Stream.of(ObjectStatus.newBuilder().setKind("deploy").setName("shop").setState("Failed")
        .setLevel(ObjectStatus.Level.WARNING)));

    user.usesPhone();
    user.opens("").clicks("Deploy of shop").sees(HARMFUL + "; restored revision 1").clicks("Diff")
        .sees("image shop:1 shop:2", "env KEY (hidden) (hidden)").audits("phone-revisions");
    assertThat(user.texts("main img")).isEmpty();
    assertThat(user.texts("td button")).as("the failed revision is no target").containsExactly("Diff", "Diff", "Roll back");
    user.clicks("Roll back").sees("swarmctl stack rollback shop --to 1").clicks("Roll back").sees("Rolling back shop");

    manager.respond(TestRevisions.history("").addRevisions(StackRevision.newBuilder().setNumber(3).setWaitsFor("web")).build());
    user.sees("Revision 3, applying: waiting for web");
  }

  @Test
  void nothingChangesUntilThePlanIsConfirmed() {
    Service.Builder changed = harmful.toBuilder().setPreviousSpec(harmful.getSpec());
    changed.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("shop:2");
    manager.put(changed.build());
    user.opens("service/harmful/versions").sees("image shop:2", "insufficient resources on 2 nodes: m2 (0.5 of 1.5 CPUs left)");
    // The versions are fetched at once, while the open page gets the changed service with its next poll.
    user.checks(_ -> assertThat(user.texts(".heading button")).containsExactly("Scale", "Roll back", "Shell"));

    user.clicks("Scale").fills("Replicas", "0").pressesEnter().sees("2 tasks are stopped").pressesEnter().clicks("Cancel");
    user.clicks("Roll back").clicks("Roll back").sees("Dismiss");

    assertThat(manager.serviceUpdates()).extracting(UpdateServiceRequest::getRollbackTo).containsExactly(1L);
  }

  @Test
  void everyFormRejectsAChangeMadeSinceItWasOpened() throws IOException {
    page.close();
    serve(new Access.Login("long enough"), true);
    user.opens("service/harmful").fills("Password", "long enough").pressesEnter();

    user.clicks("Edit").fills("Image", "shop:mine");
    reviewAfterOtherChange(1);
    user.clicks("Scale").fills("Replicas", "5");
    reviewAfterOtherChange(2);
    user.clicks("Scale").clicks("Autoscaling\u2026").fills("Max replicas", "5");
    reviewAfterOtherChange(3);
    assertThat(manager.serviceUpdates()).isEmpty();

    user.clicks("Edit").fills("Image", "shop:mine").clicks("Review").clicks("Update service").sees("Dismiss");
    assertThat(manager.serviceUpdates()).singleElement()
        .matches(update -> update.getSpec().getTask().getContainer().getImage().equals("shop:mine"));
  }

  private void reviewAfterOtherChange(int number) {
    Service.Builder changed = harmful.toBuilder();
    changed.getSpecVersionBuilder().setIndex(harmful.getSpecVersion().getIndex() + number);
    changed.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("shop:theirs" + number);
    manager.put(changed.build());
    user.sees("shop:theirs" + number).clicks("Review").sees("changed after this form was opened").clicks("Cancel");
  }

  @Test
  void keyboardLogsInSearchesAndSorts() throws IOException {
    page.close();
    serve(new Access.Login("at three in the morning"));
    user.opens("").fills("Password", "a guess").pressesEnter().sees("the password is wrong").audits("login")
        .fills("Password", "at three in the morning").pressesEnter().sees("Recent events");

    browser.press("/", SLASH);
    user.fills("Name, host, ID or address", "w2").pressesEnter().sees("Drain").clicks("Skip to content");
    assertThat(browser.evaluate("location.hash + ' ' + document.activeElement.tagName").asText()).isEqualTo("#/node/w2 MAIN");

    user.opens("nodes?q=worker&nodes-sort=-Node").checks(_ -> assertThat(user.texts("td a")).containsExactly("w2", "w1"));
    user.clicks("Log out").sees("Password");
  }

  @Test
  void moreWindowsWorkThanABrowserHasConnections() throws IOException {
    try (Browser other = Browser.start(List.of())) {
      for (int window = 0; window < 8; window++) {
        other.newWindow();
        new WebUser(other, user.origin()).opensLink(link.fragment()).opens("service/harmful/logs")
            .sees("Download", "listening on port 80");
      }
    }
  }

  @Test
  void longListsAreShownInParts() {
    manager.put(TestObjects.swarm(200, 40, 10_000));

    user.opens("nodes").sees("50 of 200 nodes").clicks("Show more").sees("w197");
  }
}
