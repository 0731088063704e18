package io.swarmd.web;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.dockerapi.http.HttpEndpoint.Listener;
import io.swarmd.model.access.Policy;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.web.TestClient.Event;
import io.swarmd.web.TestClient.Events;
import io.swarmd.web.access.Access;
import io.swarmd.web.access.OneTimeLink;
import io.swarmd.web.entry.ServiceEntry;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(TEST_SECONDS)
@Tag("longer")
class WebPageTest {

  private final Service web = TestObjects.service("s1", "shop_web", 1);
  private final Task first = TestObjects.task("t1", web, 1, "m1", TaskState.RUNNING);
  private final HttpClient client = HttpClient.newHttpClient();
  private final OneTimeLink link = new OneTimeLink();
  private FakeManager manager;
  private WebPage page;
  private TestClient visitor;

  @BeforeEach
  void start() throws IOException {
    manager = new FakeManager();
    manager.put(TestObjects.node("m1", NodeRole.MANAGER), TestObjects.node("m2", NodeRole.MANAGER), web, first);
    serve(false);
  }

  private void serve(boolean changes) throws IOException {
    serve(changes, new Access.ThisMachine(link));
    visitor.opens(link);
  }

  private void serve(boolean changes, Access access) throws IOException {
    page = WebPage.start(new WebPage.Settings(new Listener.Tcp("127.0.0.1", 0, Optional.empty()), access, "m1", changes),
        manager::channel, Duration.ofMillis(200));
    visitor = newBrowser();
  }

  private TestClient newBrowser() {
    return new TestClient(client, "http://127.0.0.1:" + page.port());
  }

  @AfterEach
  void stop() {
    client.shutdownNow();
    page.close();
    manager.close();
  }

  /** Reads events until one contains the task. */
  private static Event until(Events events, String task) throws IOException {
    Event event = events.next("tasks");
    while (!event.data().path("tasks").has(task)) {
      event = events.next("tasks");
    }
    return event;
  }

  @Test
  void browserGetsStateThenChanges() throws Exception {
    try (Events events = visitor.follow("")) {
      Event known = until(events, "t1");
      assertThat(known.data().at("/services/s1/name").asText()).isEqualTo("shop_web");
      assertThat(known.data().at("/services/s1/stack").asText()).isEqualTo("shop");
      assertThat(known.data().at("/nodes/m1/reservedCpus").asLong()).isEqualTo(100_000_000L);

      manager.put(TestObjects.task("t2", web, 2, "m2", TaskState.RUNNING));
      JsonNode change = until(events, "t2").data();
      assertThat(change.path("tasks").size()).isEqualTo(1);
      assertThat(change.at("/nodes/m2/reservedCpus").asLong()).isEqualTo(100_000_000L);
      assertThat(change.path("nodes").has("m1")).isFalse();

      manager.remove("t1");
      change = until(events, "t1").data();
      assertThat(change.at("/tasks/t1").isNull()).isTrue();
      assertThat(change.at("/nodes/m1").has("reservedCpus")).isFalse();
    }
  }

  private void apply(AccessPolicy.Builder policy) {
    manager.put(new Policy(policy.addViewers("*").build()).toResource(Optional.empty()));
  }

  @Test
  void aPolicyClosesThePageOfThisMachineAtOnce() throws Exception {
    try (Events events = visitor.follow("")) {
      until(events, "t1");
      apply(AccessPolicy.newBuilder());
      Event event = events.next();
      while (!event.kind().equals("again")) {
        event = events.next();
      }
    }
    for (String path : new String[] {"live", "services/s1/past", "addresses/s1", "services/s1/logs", "usage"}) {
      assertThat(visitor.get("/api/" + path).body()).contains("this page must know its users");
    }
    manager.disconnect();
    assertThat(visitor.get("/api/services/s1/past").statusCode()).isEqualTo(503);
    manager.reconnect();
    manager.remove(Policy.ID);
    assertThat(visitor.get("/api/admitted").statusCode()).isEqualTo(200);
  }

  @Test
  void otherLocalUsersNeitherReadNorChange() throws Exception {
    page.close();
    serve(true);
    TestClient other = newBrowser();
    for (String path : List.of("changes", "logs?stack=shop", "usage", "admitted")) {
      assertThat(other.get("/api/" + path).body()).as(path).contains("one-time link", "/var/lib/swarmd/web-link");
    }
    assertThat(other.post("/api/nodes/m2/availability", "{\"availability\":\"drain\"}").statusCode()).isEqualTo(403);
    assertThat(other.post("/api/login/link", "{}").statusCode()).isEqualTo(403);
    assertThat(other.get("/api/changes", "Cookie", visitor.cookie()).statusCode()).as("only the cookie").isEqualTo(403);
  }

  private static List<Events> openStreams(TestClient browser) throws Exception {
    List<Events> streams = List.of(browser.follow(""), browser.stream("/api/services/s1/logs"),
        browser.stream("/api/tasks/t1/logs"));
    for (Events events : streams) {
      assertThat(events.next().kind()).isIn("whole", "begin");
    }
    return streams;
  }

  private void assertLogoutEndsOnlyItsStreams(TestClient leaving, TestClient staying) throws Exception {
    List<Events> streams = openStreams(leaving);
    try (Events other = staying.follow("")) {
      until(other, "t1");
      assertThat(leaving.post("/api/logout", "{}").statusCode()).isEqualTo(200);
      streams.forEach(Events::awaitEnd);
      manager.put(TestObjects.task("t2", web, 2, "m2", TaskState.RUNNING));
      until(other, "t2");
    }
  }

  @Test
  void logoutEndsTheStreamsOfALink() throws Exception {
    assertLogoutEndsOnlyItsStreams(visitor, newBrowser().opens(link));
  }

  @Test
  void logoutEndsTheStreamsOfAPassword() throws Exception {
    page.close();
    serve(false, new Access.Login("long enough"));
    assertLogoutEndsOnlyItsStreams(visitor.logsIn("long enough"), newBrowser().logsIn("long enough"));
  }

  @Test
  void streamsEndWhenTheirSessionExpires() throws Exception {
    page.close();
    OneTimeLink brief = new OneTimeLink(Duration.ofSeconds(6));
    serve(false, new Access.ThisMachine(brief));
    openStreams(visitor.opens(brief)).forEach(Events::awaitEnd);
    await().untilAsserted(() -> assertThat(visitor.get("/api/admitted").statusCode()).isEqualTo(403));
  }

  @Test
  void policyDisablesPasswordLogin() throws Exception {
    page.close();
    serve(false, new Access.Login("long enough"));
    String password = "{\"password\":\"long enough\"}";
    String cookie = visitor.post("/api/login", password).headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
    assertThat(visitor.get("/api/admitted", "Cookie", cookie).statusCode()).isEqualTo(200);
    apply(AccessPolicy.newBuilder().setOidc(OidcProvider.newBuilder().setIssuer("https://login.example.org")));
    assertThat(visitor.get("/api/admitted", "Cookie", cookie).body()).contains("log in first", "\"provider\":true");
    assertThat(visitor.post("/api/login", password).body()).contains("password login is disabled");
  }

  @Test
  void aPageForLoginsShowsNothingWithoutAPolicy() throws Exception {
    page.close();
    serve(false, new Access.Provider());
    assertThat(visitor.get("/api/live").body()).contains("the swarm has none");
  }

  @Test
  void usageHasOnlyWhatWasMeasured() throws Exception {
    String figures = "\"tasks\":1,\"cpus\":0.25,\"memory\":67108864,\"sent\":0}";
    assertThat(visitor.get("/api/usage").body())
        .contains("\"services\":{\"s1\":{" + figures, "\"nodes\":{\"m1\":{" + figures, "\"tasks\":{},\"history\":[]");
    for (String one : new String[] {"service=s1", "node=m1"}) {
      assertThat(visitor.get("/api/usage?" + one).body()).contains(
          "\"tasks\":{\"t1\":{" + figures.replace("}", ",") + "\"requests\":{\"bad\":3.0,\"all\":40.0,",
          "\"history\":[{\"ago\":10,\"tasks\":1,\"memory\":1024},{\"ago\":0," + figures + "]");
    }
    assertThat(visitor.get("/api/usage?node=m2").body()).doesNotContain("cpus");
  }

  @Test
  void localVolumesComeWithNodeSizeAndUsers() throws Exception {
    String home = "{'volumes':[{'name':'shop_db','node':'m2','nodeName':'m2','status':'in use','users':'shop_db'"
        + ",'services':['shop_db']";

    assertThat(visitor.get("/api/volumes/stored").body().replace('"', '\'')).isEqualToIgnoringNewLines(home + "}],'missing':[]}");
    assertThat(visitor.get("/api/volumes/measured").body().replace('"', '\'')).isEqualToIgnoringNewLines(home
        + ",'size':2048,'changed':7},{'name':'shop_db','node':'m1','nodeName':'m1','status':'unused copy; its home is m2',"
        + "'users':'','services':[]}],'missing':['w1: it is down']}");
  }

  @Test
  void nodesComeWithTheirDiskSpace() throws Exception {
    Node.Builder full = TestObjects.node("m2", NodeRole.MANAGER).toBuilder();
    full.getDescriptionBuilder().getEngineBuilder().putLabels(DiskLabels.FREE, "0")
        .putLabels(DiskLabels.FULL, "no space left at /");
    manager.put(full.build());
    try (Events events = visitor.follow("")) {
      JsonNode nodes = until(events, "t1").data().path("nodes");
      assertThat(nodes.at("/m2/diskFree").asText()).isEqualTo("0");
      assertThat(nodes.at("/m2/diskFull").asText()).isEqualTo("no space left at /");
      assertThat(nodes.path("m1").has("diskFull")).isFalse();
    }
  }

  @Test
  void reconnectingBrowserGetsMissedChanges() throws Exception {
    String position;
    try (Events events = visitor.follow(""); Events other = visitor.follow("")) {
      until(events, "t1");
      position = events.position();
      events.close();
      manager.put(TestObjects.task("t2", web, 2, "m2", TaskState.RUNNING));
      until(other, "t2");
      try (Events again = visitor.follow(position)) {
        Event missed = again.next("tasks");
        assertThat(missed.kind()).isEqualTo("changes");
        assertThat(missed.data().path("tasks").has("t2")).isTrue();
        assertThat(missed.data().path("tasks").has("t1")).isFalse();
      }
      try (Events stranger = visitor.follow("another-7")) {
        assertThat(stranger.next().kind()).isEqualTo("whole");
      }
    }
  }

  @Test
  void browsersShareOneWatchUntilTheLastLeaves() throws Exception {
    List<Events> browsers = new ArrayList<>();
    for (int number = 0; number < 10; number++) {
      browsers.add(visitor.follow(""));
      until(browsers.getLast(), "t1");
    }
    await().untilAsserted(() -> assertThat(manager.watches()).isEqualTo(1));
    assertThat(manager.reads()).isEqualTo(1);
    for (Events browser : browsers) {
      browser.close();
    }
    await().untilAsserted(() -> assertThat(manager.watches()).isZero());
  }

  @Test
  void manyChangesAreSentTogether() throws Exception {
    try (Events events = visitor.follow("")) {
      until(events, "t1");
      long began = System.nanoTime();
      for (int number = 0; number < 2000; number++) {
        manager.put(TestObjects.task("burst" + number, web, number, "m1", TaskState.RUNNING));
      }
      int messages = 1;
      for (Event event = events.next("tasks"); !event.data().path("tasks").has("burst1999"); event = events.next("tasks")) {
        messages++;
      }
      long intervals = Duration.ofNanos(System.nanoTime() - began).toMillis() / 100;
      assertThat((long) messages).as("one message in 100 ms").isLessThanOrEqualTo(intervals + 2);
    }
  }

  @Test
  void lostManagerIsReportedAndReconnected() throws Exception {
    try (Events events = visitor.follow("")) {
      until(events, "t1");
      manager.disconnect();
      Event lost = events.next("swarm");
      while (!lost.data().at("/swarm/link").has("trouble")) {
        lost = events.next("swarm");
      }
      manager.put(TestObjects.task("t2", web, 2, "m2", TaskState.RUNNING));
      manager.reconnect();
      assertThat(until(events, "t2").data().path("tasks").size()).isEqualTo(1);
    }
  }

  /** Reads events until all of these texts came, in any number of messages. */
  private static void readUntil(Events events, String... parts) throws IOException {
    StringBuilder received = new StringBuilder();
    while (!Stream.of(parts).allMatch(part -> received.indexOf(part) >= 0)) {
      received.append(events.next().data());
    }
  }

  @Test
  void leaderIsReported() throws Exception {
    try (Events events = visitor.follow("")) {
      readUntil(events, "\"leader\":\"m1\"");
      manager.lead("m2");
      readUntil(events, "\"leader\":\"m2\"", "\"kind\":\"leader\"");
    }
  }

  @Test
  void volumesAreShownWithTheNamesOfNodes() throws Exception {
    Volume data = TestObjects.volume("v1", "data", "");
    manager.put(data);
    try (Events events = visitor.follow("")) {
      JsonNode known = until(events, "t1").data().at("/volumes/v1");
      assertThat(known.path("name").asText() + " " + known.path("driver").asText() + " " + known.path("state").asText())
          .isEqualTo("data folders created");

      manager.put(data.toBuilder().addPublishStatus(
          VolumePublishStatus.newBuilder().setNodeId("m1").setMessage("the disk is busy")).build());
      JsonNode changed = events.next("volumes").data().at("/volumes/v1");
      assertThat(changed.path("state").asText() + ": " + changed.path("reason").asText())
          .isEqualTo("in use (1 node): node m1: the disk is busy");
      assertThat(changed.path("nodes").path(0).asText()).isEqualTo("m1");

      manager.remove("v1");
      assertThat(events.next("volumes").data().at("/volumes/v1").isNull()).isTrue();
    }
  }

  @Test
  void earlierFailuresAreEventsAndPastTasksAreRequested() throws Exception {
    manager.put(TestObjects.failed("old", web, 1, "m2", "<script>alert(1)</script>", 60));
    try (Events events = visitor.follow("")) {
      JsonNode known = until(events, "t1").data();
      assertThat(known.path("tasks").has("old")).isFalse();
      assertThat(known.at("/events/task old/text").asText()).isEqualTo("<script>alert(1)</script>");
      assertThat(visitor.get("/api/services/s1/past").body()).contains("\"old\":{", "\"state\":\"failed\"");
    }
  }

  @Test
  void otherSitesAndHostNamesAreRejected() throws Exception {
    assertThat(visitor.get("/api/admitted", "Sec-Fetch-Site", "cross-site").statusCode()).isEqualTo(403);
    assertThat(visitor.get("/api/admitted", "Sec-Fetch-Site", "same-origin").statusCode()).isEqualTo(200);
    assertThat(visitor.requestWithHost(page.port(), "/api/admitted", "evil.example:80")).startsWith("HTTP/1.1 403")
        .contains("open it as localhost");
    assertThat(visitor.requestWithHost(page.port(), "/api/admitted", "localhost.evil.example")).startsWith("HTTP/1.1 403");
    for (String own : List.of("localhost:1", "127.0.0.1", "[::1]:80")) {
      assertThat(visitor.requestWithHost(page.port(), "/api/admitted", own)).as(own).startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void changesNeedPermission() throws Exception {
    String drain = "{\"availability\":\"drain\"}";
    assertThat(visitor.post("/api/nodes/m2/availability", drain).statusCode()).isEqualTo(404);
    page.close();
    serve(true);
    assertThat(visitor.post("/api/nodes/m2/availability", "{\"availability\":\"rest\"}").body())
        .contains("availability: rest is none of active, pause, drain");
    assertThat(visitor.post("/api/nodes/m9/availability", drain).body()).contains("node m9 not found");
    assertThat(visitor.post("/api/services/s1/replicas", "{\"replicas\":-1}").body()).contains("a whole number from 0");
    try (Events events = visitor.follow("")) {
      until(events, "t1");
      assertThat(visitor.post("/api/nodes/m2/availability", drain).statusCode()).isEqualTo(200);
      assertThat(events.next("nodes").data().at("/nodes/m2/availability").asText()).isEqualTo("drain");
    }
  }

  @Test
  void autoscalingBoundsAndTargetsAreChanged() throws Exception {
    String settings = "{\"cpu\":70,\"max\":9}";
    assertThat(visitor.post("/api/services/s1/scaling", settings).statusCode()).isEqualTo(404);
    page.close();
    serve(true);
    assertThat(visitor.post("/api/services/s1/scaling", "{\"most\":9}").body())
        .contains("is none of cpu, memory, requests, min, max");
    assertThat(visitor.post("/api/services/s1/scaling", "{}").statusCode()).as("no change, so no update").isEqualTo(200);
    assertThat(visitor.post("/api/services/s1/scaling", settings).statusCode()).isEqualTo(200);
    assertThat(manager.serviceUpdates()).singleElement().satisfies(update -> {
      assertThat(update.getSpec().getAnnotations().getLabelsMap())
          .containsEntry("swarmd.scale.cpu", "70").containsEntry("swarmd.scale.max", "9");
      assertThat(ServiceEntry.of(web.toBuilder().setSpec(update.getSpec()).build(), false, List.of()))
          .contains("\"scaleRule\":\"1 to 9 tasks at CPU 70%\"", "unchanged until its tasks have usage data");
    });
  }

  @Test
  void versionsAreShownWithoutEnvironmentsAndChosen() throws Exception {
    Service.Builder changed = web.toBuilder().setPreviousSpec(web.getSpec());
    changed.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("web:2").addEnv("PASSWORD=abc");
    manager.put(changed.build());

    assertThat(visitor.get("/api/services/s1/versions").body())
        .contains("\"number\":1,", "\"number\":2,", "\"changes\":\"env PASSWORD, image web:2\"").doesNotContain("abc");
    assertThat(visitor.post("/api/services/s1/version", "{\"version\":1}").statusCode()).isEqualTo(404);
    page.close();
    serve(true);
    assertThat(visitor.post("/api/services/s1/version", "{\"version\":0}").body()).contains("a whole number from 1");
    assertThat(visitor.post("/api/services/s1/version", "{\"version\":1}").statusCode()).isEqualTo(200);
    assertThat(manager.serviceUpdates()).extracting(UpdateServiceRequest::getRollbackTo).containsExactly(1L);
  }

  @Test
  void onlyDisplayedVersionIsPromotedOrRolledBack() throws Exception {
    Service.Builder waiting = web.toBuilder();
    waiting.getSpecVersionBuilder().setIndex(7);
    manager.put(waiting.build());
    assertThat(visitor.post("/api/services/s1/promotion", "{\"seen\":7}").statusCode()).isEqualTo(404);
    page.close();
    serve(true);
    assertThat(visitor.post("/api/services/s1/promotion", "{\"seen\":7}").body()).contains("no version of the service waits");
    assertThat(visitor.post("/api/services/s1/rollback", "{\"seen\":7}").body()).contains("no old tasks are kept");

    waiting.getRolloutBuilder().getTrialBuilder().setVersion(7);
    manager.put(waiting.build());
    assertThat(visitor.post("/api/services/s1/promotion", "{}").body()).contains("seen: the number");
    assertThat(visitor.post("/api/services/s1/promotion", "{\"seen\":6}").body()).contains("changed meanwhile");
    visitor.post("/api/services/s1/promotion", "{\"seen\":7}");
    manager.put(waiting.build());
    visitor.post("/api/services/s1/rollback", "{\"seen\":7}");
    assertThat(manager.serviceUpdates()).satisfiesExactly(
        first -> assertThat(first.getSpec().getAnnotations().getLabelsMap()).containsEntry("swarmd.promote", "true"),
        second -> assertThat(second.getRollback()).isEqualTo(UpdateServiceRequest.Rollback.PREVIOUS));
  }

  @Test
  void wrongPasswordsLockNobodyOut() throws Exception {
    page.close();
    serve(false, new Access.Login("the right one"));
    List<CompletableFuture<Integer>> wrong = new ArrayList<>();
    for (int number = 0; number < 8; number++) {
      wrong.add(CompletableFuture.supplyAsync(() -> logIn("a wrong one"), Thread::startVirtualThread));
    }
    await().until(() -> wrong.stream().anyMatch(CompletableFuture::isDone));
    assertThat(logIn("the right one")).isEqualTo(200);
    assertThat(wrong).allSatisfy(answer -> assertThat(answer.join()).isEqualTo(401));
  }

  private int logIn(String password) {
    try {
      return visitor.post("/api/login", "{\"password\":\"" + password + "\"}").statusCode();
    } catch (IOException | InterruptedException failed) {
      throw new IllegalStateException(failed);
    }
  }

  /** Monitoring tools check with HEAD whether a page exists. */
  @Test
  void headRequestsAreAnswered() throws Exception {
    for (String path : List.of("/", "/lib/lit-html.js", "/api/admitted", "/api/live")) {
      HttpResponse<String> head = visitor.head(path);
      assertThat(head.statusCode()).as(path).isEqualTo(200);
      assertThat(head.body()).isEmpty();
    }
    assertThat(visitor.head("/").headers().firstValue("Content-Type")).hasValue("text/html; charset=utf-8");
    assertThat(visitor.head("/nothing").statusCode()).isEqualTo(404);
    assertThat(manager.watches()).isZero();
  }
}
