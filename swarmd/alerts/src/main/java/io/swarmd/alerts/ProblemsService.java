package io.swarmd.alerts;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.GetWebhookRequest;
import io.swarmd.api.v1.GetWebhookResponse;
import io.swarmd.api.v1.ListHiddenProblemsRequest;
import io.swarmd.api.v1.ListHiddenProblemsResponse;
import io.swarmd.api.v1.ProblemsGrpc;
import io.swarmd.api.v1.SetWebhookRequest;
import io.swarmd.api.v1.SetWebhookResponse;
import io.swarmd.api.v1.TestWebhookRequest;
import io.swarmd.api.v1.TestWebhookResponse;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.model.backup.DrillRules;
import io.swarmd.model.certificate.CertificateText;
import io.swarmd.model.problem.Webhook;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.text.VisibleText;
import io.swarmd.store.Records;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.backup.Drill;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;

/** The calls for problems and the webhook. No call returns the webhook's URL, and no error repeats it. */
public final class ProblemsService extends ProblemsGrpc.ProblemsImplBase {

  private static final int MAX_URL_LENGTH = 4096;
  private static final int MAX_NAME_LENGTH = 40;
  private static final int MAX_CA_BYTES = 256 << 10;
  private static final int MAX_PORT = 65_535;

  private final Environment environment;
  private final Calls calls;
  private final Store store;
  private final List<ManagerFeature> features;
  private final WebhookSender sender;

  public ProblemsService(ManagerContext manager, List<ManagerFeature> features, WebhookSender sender) {
    this.environment = manager.environment();
    this.calls = manager.newCalls();
    this.store = manager.store();
    this.features = features;
    this.sender = sender;
  }

  @Override
  public void listHiddenProblems(ListHiddenProblemsRequest request, StreamObserver<ListHiddenProblemsResponse> observer) {
    calls.read(observer, () -> visible -> ListHiddenProblemsResponse.newBuilder().addAllProblems(
        SwarmStatuses.alerts(SwarmStatuses.ofFeatures(features, store.view(), visible, environment.now()))).build());
  }

  @Override
  public void setWebhook(SetWebhookRequest request, StreamObserver<SetWebhookResponse> observer) {
    calls.write(observer, () -> {
      if (request.getSettings().getUrl().isEmpty()) {
        return ProblemsService::remove;
      }
      WebhookSettings settings = checked(request.getSettings());
      return tx -> {
        if (Drill.isDrill(tx)) {
          throw Refusal.failedPrecondition(DrillRules.refusal("send alerts"));
        }
        Records.put(tx, Table.SECRET, InternalSecrets.with(Webhook.SETTINGS, settings, tx.get(Table.SECRET, Webhook.SETTINGS)));
        return SetWebhookResponse.getDefaultInstance();
      };
    });
  }

  private static SetWebhookResponse remove(Transaction tx) {
    var _ = required(tx);
    Records.delete(tx, Table.SECRET, Webhook.SETTINGS);
    Records.delete(tx, Table.SECRET, Webhook.STATE);
    return SetWebhookResponse.getDefaultInstance();
  }

  private static WebhookSettings required(StoreView view) {
    return Webhook.settings(Optional.of(view.get(Table.SECRET, Webhook.SETTINGS)
        .orElseThrow(() -> Refusal.failedPrecondition("no webhook is set: use 'swarmctl webhook set'"))));
  }

  private static WebhookSettings checked(WebhookSettings requested) {
    require(requested.getUrl().length() <= MAX_URL_LENGTH, "url may have at most " + MAX_URL_LENGTH + " characters");
    require(receiver(requested.getUrl()).isPresent(),
        "url must be one address that begins with https:// or http://, without spaces");
    require(requested.getName().length() <= MAX_NAME_LENGTH && requested.getName().equals(VisibleText.value(requested.getName())),
        "name must be one line of at most " + MAX_NAME_LENGTH + " characters");
    require(requested.getCaBytes().size() <= MAX_CA_BYTES, "ca must not exceed 256 KiB");
    try {
      WebhookSettings checked = requested.toBuilder().setCaBytes(CertificateText.require(requested.getCaBytes())).build();
      require(requested.getCa().isEmpty() || !checked.getCa().isEmpty(), "ca holds no certificate in PEM form");
      return checked;
    } catch (IllegalArgumentException wrong) {
      throw Refusal.invalidArgument("ca " + wrong.getMessage());
    }
  }

  /** The part of a URL that is no secret. Empty if nothing can be sent to it. */
  private static Optional<String> receiver(String text) {
    try {
      URI url = new URI(text);
      return url.getHost() == null || url.getPort() > MAX_PORT || !text.matches("https?://.*") ? Optional.empty()
          : Optional.of(url.getScheme() + "://" + url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort()));
    } catch (URISyntaxException wrong) {
      return Optional.empty();
    }
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw Refusal.invalidArgument(message);
    }
  }

  @Override
  public void getWebhook(GetWebhookRequest request, StreamObserver<GetWebhookResponse> observer) {
    calls.read(observer, () -> view -> {
      WebhookSettings settings = Webhook.settings(view.get(Table.SECRET, Webhook.SETTINGS));
      return GetWebhookResponse.newBuilder().setReceiver(receiver(settings.getUrl()).orElse("")).setName(settings.getName())
          .setState(Webhook.state(view.get(Table.SECRET, Webhook.STATE))).build();
    });
  }

  @Override
  public void testWebhook(TestWebhookRequest request, StreamObserver<TestWebhookResponse> observer) {
    calls.read(observer, () -> view -> {
      WebhookSettings settings = required(view);
      Optional<String> error = sender.send(settings, Webhook.testText(settings), List.of()).join()
          .map(WebhookSender.DeliveryError::message);
      if (error.isPresent()) {
        throw Refusal.failedPrecondition("webhook delivery failed: " + error.get());
      }
      return TestWebhookResponse.getDefaultInstance();
    });
  }
}
