package io.swarmd.web;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.swarmd.dockerapi.http.HttpEndpoint.Listener;
import io.swarmd.proto.CallingUser;
import io.swarmd.web.access.Access;
import io.swarmd.web.access.OneTimeLink;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * The web UI on a user's own machine, with the rights of that user's channel (docs/reference/teams/web-ui.md, 6.4).
 *
 * @param link admits one browser
 */
public record ClientPage(WebPage page, String link) implements AutoCloseable {

  /** Not "localhost": another user could listen on the same port of its IPv6 address. */
  private static final String LOOPBACK = "127.0.0.1";
  /** Cookies of earlier runs would otherwise pile up. */
  private static final Duration SESSION_LIFETIME = Duration.ofDays(7);

  /**
   * Starts the server.
   *
   * @param name of the swarm, for the page's title
   * @param port 0 for any free one
   */
  public static ClientPage start(Channel manager, String name, int port) throws IOException {
    OneTimeLink link = new OneTimeLink(SESSION_LIFETIME);
    Optional<Channel> channel = Optional.of(ClientInterceptors.intercept(manager, CallingUser.sendingNone()));
    Listener listener = new Listener.Tcp(LOOPBACK, port, Optional.empty());
    WebPage page = WebPage.start(new WebPage.Settings(listener, new Access.Client(link), name, true, true), () -> channel);
    return new ClientPage(page, "http://" + LOOPBACK + ":" + page.port() + "/" + link.fragment());
  }

  @Override
  public void close() {
    page.close();
  }
}
