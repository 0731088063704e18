package io.swarmd.swarmctl.cluster;

import io.swarmd.api.v1.GetWebhookRequest;
import io.swarmd.api.v1.GetWebhookResponse;
import io.swarmd.api.v1.SetWebhookRequest;
import io.swarmd.api.v1.TestWebhookRequest;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.api.v1.WebhookState;
import io.swarmd.model.problem.Webhook;
import io.swarmd.model.text.PastedText;
import io.swarmd.model.text.SavedText;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.text.Columns;
import java.io.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** The commands for the webhook. Its URL is a secret, so it is read from a file or standard input and is never printed. */
public final class WebhookCommands {

  private static final Flag URL = Flag.text("--url-file", "file with the URL; without it, the URL is read from standard input");
  private static final Flag NAME = Flag.text("--name", "name of this swarm in alerts");
  private static final Flag CA =
      Flag.text("--ca", "CA certificate file for verifying the receiver, if the managers do not already trust it");
  /** More than managers accept. */
  private static final int MAX_URL_BYTES = 16 << 10;

  private WebhookCommands() {}

  public static Group group() {
    return Group.of("webhook", "Manage the alert webhook", () -> List.of(
        Command.of("set", "Send alerts to a URL read from standard input", "",
            ArgumentRule.none("the URL is a secret: pass it on standard input or with " + URL.name()), List.of(URL, NAME, CA),
            WebhookCommands::set),
        Command.of("status", "Show the webhook receiver and the alerts sent to it", "",
            ArgumentRule.none("status command takes no arguments"), List.of(), WebhookCommands::status),
        Command.of("test", "Send a test message", "", ArgumentRule.none("test command takes no arguments"), List.of(),
            WebhookCommands::test),
        Command.of("remove", "Remove the webhook", "", ArgumentRule.none("remove command takes no arguments"), List.of(),
            in -> store(in, WebhookSettings.getDefaultInstance())).alias("rm")));
  }

  private static void set(Invocation in) {
    WebhookSettings.Builder settings = WebhookSettings.newBuilder().setName(PastedText.trimmed(in.text(NAME.name())));
    if (in.given(CA.name())) {
      settings.setCaBytes(RouteSettings.certificates(in, CA));
    }
    settings.setUrl(in.given(URL.name()) ? FileArgument.of(in, URL).read(WebhookCommands::url) : readFromStdin(in));
    store(in, settings.build());
    in.out().println("Alerts are sent to " + get(in).getReceiver() + ". Try it with 'swarmctl webhook test'.");
  }

  private static String readFromStdin(Invocation in) {
    Optional<Console> terminal =
        Optional.ofNullable(System.console()).filter(console -> in.typesOnTerminal() && console.isTerminal());
    try {
      return url(terminal.isEmpty() ? in.input().readNBytes(MAX_URL_BYTES)
          : Optional.ofNullable(terminal.get().readPassword("URL: ")).map(String::new).orElse("")
          .getBytes(StandardCharsets.UTF_8));
    } catch (IOException | IllegalArgumentException unreadable) {
      throw new CommandException("standard input " + unreadable.getMessage());
    }
  }

  private static String url(byte[] saved) {
    String url = PastedText.trimmed(SavedText.of(saved));
    if (url.isEmpty()) {
      throw new IllegalArgumentException("has no URL");
    }
    return url;
  }

  private static void store(Invocation in, WebhookSettings settings) {
    var _ = in.problems().setWebhook(SetWebhookRequest.newBuilder().setSettings(settings).build());
  }

  private static GetWebhookResponse get(Invocation in) {
    return in.problems().getWebhook(GetWebhookRequest.getDefaultInstance());
  }

  private static void test(Invocation in) {
    var _ = in.problems().testWebhook(TestWebhookRequest.getDefaultInstance());
    in.out().println("The receiver accepted the message.");
  }

  private static void status(Invocation in) {
    GetWebhookResponse webhook = get(in);
    if (webhook.getReceiver().isEmpty()) {
      in.out().println("No webhook is set.");
      return;
    }
    WebhookState state = webhook.getState();
    Columns.properties().property("Receiver", webhook.getReceiver()).optional("Name", webhook.getName())
        .property("Last Message",
            state.hasLastSent() ? WireTime.instant(state.getLastSent()).truncatedTo(ChronoUnit.SECONDS).toString() : "none")
        .property("Not Sent Yet", Integer.toString(state.getPendingCount())).optional("Error", state.getError())
        .property("Open Problems", Integer.toString(state.getOpenCount())).print(in.out());
    state.getOpenList().forEach(open -> in.out()
        .println(VisibleText.value("  " + Webhook.subject(open) + ": " + open.getText())));
  }
}
