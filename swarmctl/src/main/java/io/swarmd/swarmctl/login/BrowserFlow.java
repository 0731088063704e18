package io.swarmd.swarmctl.login;

import io.swarmd.http.OutboundClient;
import io.swarmd.http.oauth.CodeFlow;
import io.swarmd.http.oauth.ProviderClient;
import io.swarmd.http.oauth.ProviderRejection;
import io.swarmd.http.oauth.Tokens;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.web.DefaultBrowser;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Gets tokens for a user who logs in with a browser on this machine (docs/reference/teams/logins.md, 5.3). */
final class BrowserFlow implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final Invocation in;
  private final ProviderClient client;
  private final LoopbackRedirect redirect = new LoopbackRedirect();
  private final List<CodeFlow> candidates;
  private CodeFlow flow;

  BrowserFlow(Invocation in, ProviderClient client, String nonce) throws IOException {
    this.in = in;
    this.client = client;
    this.candidates = redirect.uris().stream()
        .map(uri -> new CodeFlow(uri, ProviderTokens.randomText(), nonce, ProviderTokens.randomText())).toList();
    this.flow = candidates.getFirst();
  }

  /** Chooses a redirect URI that the provider accepts. Returns the reason if it has confirmed none. */
  Optional<String> findObstacle() {
    try {
      for (CodeFlow candidate : candidates) {
        if (candidate.isAccepted(client)) {
          flow = candidate;
          return Optional.empty();
        }
      }
      return Optional.of("the provider does not confirm the redirect URI http://127.0.0.1/callback: register it, and if it is "
          + "registered, give --browser");
    } catch (ProviderRejection | IOException failed) {
      return Optional.of(OutboundClient.shown(Objects.requireNonNullElse(failed.getMessage(), "the provider does not respond")));
    }
  }

  /** Returns whether a browser was started. */
  boolean open() throws IOException {
    var _ = redirect.expect(flow);
    return DefaultBrowser.openPublic(in, flow.url(client.provider()));
  }

  Tokens await() throws IOException, ProviderRejection {
    in.err().println("Log in with your browser. If none opens, open this link on this machine, or use --device:");
    in.err().println(flow.url(client.provider()));
    in.err().flush();
    Map<String, String> response =
        redirect.expect(flow).completeOnTimeout(Map.of(), TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    if (response.isEmpty()) {
      throw new CommandException("the browser has not returned within " + TIMEOUT.toMinutes()
          + " minutes: run 'swarmctl login' again, or give --device");
    }
    return flow.redeem(client, response);
  }

  @Override
  public void close() {
    redirect.close();
  }
}
