package io.swarmd.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DeployStep.Action;
import io.swarmd.api.v1.DiffStackRequest;
import io.swarmd.api.v1.RollBackStackRequest;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.dockerapi.http.HttpEndpoint.Listener;
import io.swarmd.web.access.Access;
import io.swarmd.web.access.OneTimeLink;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of docs/reference/web-api.md, 4. */
@Tag("longer")
class StackRevisionsApiTest {

  private final HttpClient client = HttpClient.newHttpClient();
  private FakeManager manager;
  private WebPage page;
  private TestClient visitor;

  private void serve(boolean changes) throws IOException {
    manager = new FakeManager();
    OneTimeLink link = new OneTimeLink();
    page = WebPage.start(new WebPage.Settings(new Listener.Tcp("127.0.0.1", 0, Optional.empty()), new Access.ThisMachine(link),
        "m1", changes), manager::channel);
    visitor = new TestClient(client, "http://127.0.0.1:" + page.port() + "/api/").opens(link);
  }

  private void serveFailedDeploy(boolean changes) throws IOException {
    serve(changes);
    manager.respond(TestRevisions.history("it crashed").build());
    manager.respond(TestRevisions.diff());
    manager.respond(TestRevisions.rollback(Action.UPDATE).build());
  }

  @AfterEach
  void stop() {
    client.shutdownNow();
    page.close();
    manager.close();
  }

  @Test
  void readOnlyPageShowsRevisionsAndDiffsWithoutValues() throws Exception {
    serveFailedDeploy(false);
    assertThat(get("revisions")).contains("'number':2,'state':'failed','level':'warning'", "it crashed; restored revision 1");
    assertThat(get("diff?from=1&to=2")).doesNotContain("password").contains("'before':'shop:1','after':'shop:2'",
        "'field':'env KEY','before':'(hidden)'", "'shop_cron','field':'service','before':'present','after':'absent'");
    assertThat(get("diff?from=-1")).startsWith("400").contains("from: ");
    assertThat(manager.requests(DiffStackRequest.class))
        .containsExactly(DiffStackRequest.newBuilder().setStack("shop").setFrom(1).setTo(2).build());
    assertThat(plan()).startsWith("403").contains("--web-changes");
    assertThat(confirm(0)).startsWith("403");
  }

  @Test
  void rollbackGoesToThePlannedRevision() throws Exception {
    serveFailedDeploy(true);
    assertThat(plan()).contains("'swarmctl stack rollback shop'", "'Updates service shop_web: args, env KEY, image shop:1.'");
    assertThat(shown(post("plans", ",'revision':1"))).contains("swarmctl stack rollback shop --to 1");
    assertThat(shown(post("plans", ",'revision':0"))).startsWith("400");
    assertThat(rollbacks()).isEmpty();
    assertThat(confirm(seen())).startsWith("200");
    assertThat(rollbacks()).containsExactly(1L);
  }

  @Test
  void laterDeployNeedsANewPlan() throws Exception {
    serveFailedDeploy(true);
    long seen = seen();
    manager.respond(TestRevisions.history("it crashed").addRevisions(StackRevision.newBuilder().setNumber(3)).build());
    assertThat(confirm(seen)).startsWith("409").contains("The stack was changed meanwhile");
    assertThat(plan()).contains("supersedes the deploy of revision 3");
    assertThat(rollbacks()).isEmpty();
  }

  @Test
  void rollbackWithoutChangesIsAllowedOnlyAfterAFailure() throws Exception {
    serveFailedDeploy(true);
    manager.respond(TestRevisions.rollback(Action.KEEP).build());
    assertThat(plan()).contains("Keeps revision 1").doesNotContain("refusal");
    manager.respond(TestRevisions.rollback(Action.KEEP).setUnchanged(true).build());
    assertThat(confirm(seen())).startsWith("409").contains("would change nothing");
  }

  @Test
  void missingImageRefusesTheRollback() throws Exception {
    serveFailedDeploy(true);
    ApplyStackResponse.Builder dryRun = TestRevisions.rollback(Action.UPDATE);
    dryRun.getRevisionBuilder().getFailureBuilder().setMessage("No such image");
    manager.respond(dryRun.build());
    assertThat(confirm(seen())).startsWith("409").contains("No such image");
    assertThat(rollbacks()).isEmpty();
  }

  private List<Long> rollbacks() {
    return manager.requests(RollBackStackRequest.class).stream().filter(request -> !request.getOptions().getDryRun())
        .map(RollBackStackRequest::getRevision).toList();
  }

  private String get(String path) throws Exception {
    return shown(visitor.get("stacks/shop/" + path));
  }

  private String plan() throws Exception {
    return shown(post("plans", ""));
  }

  private long seen() throws Exception {
    return new JsonMapper().readTree(post("plans", "").body()).path("seen").asLong();
  }

  private String confirm(long seen) throws Exception {
    return shown(post("actions", ",'seen':" + seen));
  }

  private HttpResponse<String> post(String step, String moreFields) throws Exception {
    return visitor.post(step + "/rollback-stack", ("{'stack':'shop'" + moreFields + "}").replace('\'', '"'));
  }

  private static String shown(HttpResponse<String> response) {
    return response.statusCode() + " " + response.body().replace('"', '\'');
  }
}
