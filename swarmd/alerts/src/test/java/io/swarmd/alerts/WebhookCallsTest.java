package io.swarmd.alerts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.GetSecretRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.GetWebhookRequest;
import io.swarmd.api.v1.GetWebhookResponse;
import io.swarmd.api.v1.ListHiddenProblemsRequest;
import io.swarmd.api.v1.ProblemsGrpc;
import io.swarmd.api.v1.SetWebhookRequest;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TestWebhookRequest;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.controlapi.ControlFixture;
import io.swarmd.model.access.Policy;
import io.swarmd.model.problem.Webhook;
import io.swarmd.model.route.Route;
import io.swarmd.model.schedule.TimeLimit;
import io.swarmd.routes.RoutesFeature;
import io.swarmd.routes.certificate.AcmeAuthorities;
import io.swarmd.store.route.ProxyReports;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The calls for the webhook, and the label for time limits. */
class WebhookCallsTest {

  private final ControlFixture control = new ControlFixture().serving(new AlertsFeature(
      (to, _, _) -> CompletableFuture.completedFuture(Optional.of(new WebhookSender.DeliveryError("status 404"))
          .filter(_ -> to.getUrl().endsWith("404"))),
      List.of(new RoutesFeature(new AcmeAuthorities(), ProxyReports.NONE)))::services);
  private final ProblemsGrpc.ProblemsFutureStub problems = ProblemsGrpc.newFutureStub(control.channel);

  @AfterEach
  void close() {
    control.close();
  }

  private void set(String url) {
    control.call(_ -> problems.setWebhook(
        SetWebhookRequest.newBuilder().setSettings(WebhookSettings.newBuilder().setUrl(url)).build()));
  }

  private GetWebhookResponse get() {
    return control.call(_ -> problems.getWebhook(GetWebhookRequest.getDefaultInstance()));
  }

  private void test() {
    control.call(_ -> problems.testWebhook(TestWebhookRequest.getDefaultInstance()));
  }

  @Test
  void urlIsSetChangedAndRemovedButNeverShown() {
    set("https://ann:hush@chat.example:8443/hush?hush");
    test();
    assertThat(get().toString()).contains("https://chat.example:8443").doesNotContain("hush");
    assertThat(control.call(stub -> stub.listSecrets(ListSecretsRequest.getDefaultInstance())).getSecretsList()).isEmpty();
    assertThatThrownBy(() -> control.call(stub -> stub.getSecret(GetSecretRequest.newBuilder().setSecretId(Webhook.SETTINGS)
        .build()))).hasMessage("NOT_FOUND: secret swarmd.webhook.settings not found");

    set("http://chat.example/404");
    assertThatThrownBy(this::test).hasMessageContaining("webhook delivery failed: status 404");

    set("");
    assertThat(get().getReceiver()).isEmpty();
    assertThatThrownBy(this::test).hasMessageContaining("no webhook is set");
  }

  @ParameterizedTest
  @ValueSource(strings = {"chat.example/hush", "file:///hush", "https://a.test/hush\nhttps://b.test",
      "https://a.test:70000/hush"})
  void rejectsInvalidUrlWithoutEchoingIt(String url) {
    assertThatThrownBy(() -> set(url)).hasMessageStartingWith("INVALID_ARGUMENT: url").hasMessageNotContaining("hush");
    assertThat(get().getReceiver()).isEmpty();
  }

  @Test
  void memberCannotTouchItAndSeesOnlyProblemsOfTheTeam() {
    set("https://chat.example/hush");
    for (String stack : List.of("shop", "pay")) {
      Service.Builder service = Service.newBuilder().setId(stack).setSpec(ControlFixture.spec(stack + "_web"));
      service.getSpecBuilder().getAnnotationsBuilder().putLabels(Route.LABEL, stack + ".test")
          .putLabels("com.docker.stack.namespace", stack);
      control.store.commit(service.build());
    }
    control.store.commit(Policy.EXTENSION);
    control.store.commit(new Policy(AccessPolicy.newBuilder().addAdmins("erin")
        .addTeams(Team.newBuilder().setName("shop").addStacks("shop").addMembers("alice")).build()).toResource(Optional.empty()));
    control.environment.runFor(Duration.ofMillis(1));
    control.user = User.newBuilder().setName("alice").setWay(User.Way.CERTIFICATE).build();

    for (Runnable call : List.<Runnable>of(() -> set("https://other.example"), () -> set(""), this::get, this::test)) {
      assertThatThrownBy(call::run).hasMessageStartingWith("PERMISSION_DENIED");
    }
    assertThat(control.call(_ -> problems.listHiddenProblems(ListHiddenProblemsRequest.getDefaultInstance())).toString())
        .contains("shop.test").doesNotContain("pay");
  }

  @ParameterizedTest
  @CsvSource({"true, 10, is not a duration", "true, 0s, is not a duration", "true, -1m, is not a duration",
      "true, 9000h, is not a duration",
      "false, 10m, needs a job or a schedule"})
  void rejectsInvalidTimeLimit(boolean job, String limit, String reason) {
    ServiceSpec.Builder spec = ControlFixture.spec("import");
    spec.getAnnotationsBuilder().putLabels(TimeLimit.LABEL, limit);
    if (job) {
      spec.getGlobalJobBuilder();
    }
    assertThatThrownBy(() -> control.create(spec)).hasMessageContainingAll(TimeLimit.LABEL, reason);
  }
}
