package io.swarmd.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NodeRole;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.v1.AuditEvent;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.ListStatusesResponse;
import io.swarmd.api.v1.ListUsageHistoryResponse;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.dockerapi.http.HttpEndpoint.Listener;
import io.swarmd.testtools.Waits;
import io.swarmd.web.access.Access;
import java.net.CookieManager;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of docs/reference/web-api.md that the web server keeps itself. */
@Tag("longer")
class WebApiTest {

  private final HttpClient client = HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
  private final Service.Builder web = TestObjects.service("s1", "shop_web", 1).toBuilder();
  private FakeManager manager;
  private WebPage page;
  private TestClient visitor;

  private void logIn(boolean changes, boolean manage) throws Exception {
    manager = new FakeManager();
    web.getSpecVersionBuilder().setIndex(7);
    web.getSpecBuilder().getTaskBuilder().getContainerBuilder().clearEnv().addAllEnv(List.of("A=1", "B=2", "C=3"));
    manager.put(TestObjects.node("m1", NodeRole.MANAGER), web.build());
    page = WebPage.start(new WebPage.Settings(new Listener.Tcp("127.0.0.1", 0, Optional.empty()), new Access.Login("password"),
        "m1", changes, manage), manager::channel);
    visitor = new TestClient(client, "http://127.0.0.1:" + page.port() + "/api/");
    post("login", "'password':'password'");
  }

  @AfterEach
  void stop() {
    client.shutdownNow();
    page.close();
    manager.close();
  }

  private String post(String path, String fields) throws Exception {
    return shown(visitor.post(path, "{" + fields.replace('\'', '"') + "}"));
  }

  private String get(String path) throws Exception {
    return shown(visitor.get(path));
  }

  private static String shown(HttpResponse<String> response) {
    return response.statusCode() + " " + response.body().replace('"', '\'');
  }

  @Test
  void aPasswordAndChangesGrantNothingNew() throws Exception {
    logIn(true, false);
    for (String path : List.of("actions/edit", "plans/edit", "actions/restart", "actions/run", "actions/backup",
        "actions/restore", "actions/drain", "services/s1/reveal", "join")) {
      assertThat(post(path, "'moveData':true")).as(path).startsWith("403").contains("--web-manage");
    }
    assertThat(get("services/s1/settings")).startsWith("403");
    assertThat(get("changes")).contains("'change':true,'manage':false,'joinTokens':false");
    post("logout", "");
    assertThat(get("changes")).startsWith("401");
  }

  @Test
  void aReadOnlyPageOnlyPlansDrains() throws Exception {
    logIn(false, false);
    assertThat(post("plans/drain", "'node':'m1'")).contains("swarmctl node drain m1");
    assertThat(post("actions/drain", "'node':'m1'")).startsWith("403").contains("--web-changes");
  }

  @Test
  void anEditNeedsItsPlanAndIsAuditedWithoutValues() throws Exception {
    logIn(true, true);
    String edit = "'service':'s1','set':{'A':'hidden'},'remove':['B']";
    assertThat(post("plans/edit", edit + ",'cpus':'-1'")).startsWith("400").contains("cpus: ");
    assertThat(get("services/s1/settings")).contains("'version':7");
    assertThat(post("plans/edit", edit + ",'seen':6")).startsWith("409").contains("after this form was opened");
    assertThat(post("actions/edit", edit + ",'seen':6")).startsWith("409");
    assertThat(post("actions/edit", edit + ",'seen':7")).startsWith("200");
    manager.respond(ChangePlan.newBuilder().setRefusal("no such image").build());
    assertThat(post("actions/edit", edit + ",'seen':7")).startsWith("409").contains("no such image");
    assertThat(manager.serviceUpdates()).singleElement().satisfies(
        update -> assertThat(update.getSpec().getTask().getContainer().getEnvList()).containsExactly("A=hidden", "C=3"));
    assertThat(manager.requests(AuditEvent.class)).extracting(event -> event.getUser().getName() + ": " + event.getDetail())
        .containsExactly("web: swarmctl service update shop_web --env-rm B --env-add A=VALUE");
  }

  @Test
  void noStatusOutlivesItsManager() throws Exception {
    logIn(false, false);
    manager.respond(ListStatusesResponse.newBuilder().addStatuses(ObjectStatus.newBuilder().setState("Running")).build());
    Waits.await().untilAsserted(() -> assertThat(get("changes")).contains("'state':'Running'", "'status':{}"));
    manager.disconnect();
    Waits.await().untilAsserted(() -> assertThat(get("changes")).contains("'statuses':{}", "'status':{'trouble'"));
  }

  @Test
  void secretsOfRoutesHaveUsersAndInternalOnesAreHidden() throws Exception {
    logIn(false, false);
    web.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.route", "a.test:80 cert=tls");
    Secret.Builder tls = Secret.newBuilder().setId("c1");
    tls.getSpecBuilder().getAnnotationsBuilder().setName("tls");
    manager.put(web.build(), Secret.newBuilder().setId("swarmd.door.keys").build(), tls.build());
    Waits.await().untilAsserted(() -> assertThat(get("changes")).contains("'c1']").doesNotContain("swarmd.door.keys"));
  }

  @Test
  void logsAreLimitedAndHistoryHasGaps() throws Exception {
    logIn(false, false);
    assertThat(get("logs?stack=shop&q=CART")).contains("08:00:01.000000000Z", "'more':false").doesNotContain("listening");
    assertThat(get("logs?stack=shop&limit=2")).contains("'more':true").doesNotContain("listening");
    ListUsageHistoryResponse.Builder history = ListUsageHistoryResponse.newBuilder().setStepSeconds(60);
    IntStream.of(60, 120, 600).forEach(at -> history.addSamplesBuilder().setCpus(0).getAtBuilder().setSeconds(at));
    manager.respond(history.build());
    assertThat(get("history")).contains("'at':[60,120,180,600],'cpus':[0.0,0.0,null,0.0]");
  }
}
