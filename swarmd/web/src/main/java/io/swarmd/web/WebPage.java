package io.swarmd.web;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.grpc.Channel;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.HttpEndpoint.Listener;
import io.swarmd.dockerapi.http.Limits;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.web.access.Access;
import io.swarmd.web.access.AccessControl;
import io.swarmd.web.access.Permissions;
import io.swarmd.web.access.WebStreams;
import io.swarmd.web.change.ActionRoutes;
import io.swarmd.web.change.ChangeRoutes;
import io.swarmd.web.change.ConfidentialRoutes;
import io.swarmd.web.detail.HistoryRoutes;
import io.swarmd.web.detail.HostRoutes;
import io.swarmd.web.detail.LogRoute;
import io.swarmd.web.detail.LogSearchRoute;
import io.swarmd.web.detail.RevisionRoutes;
import io.swarmd.web.detail.SlotRoutes;
import io.swarmd.web.detail.TaskRoute;
import io.swarmd.web.detail.TimelineRoutes;
import io.swarmd.web.detail.UsageRoute;
import io.swarmd.web.detail.VersionRoutes;
import io.swarmd.web.detail.VolumeRoute;
import io.swarmd.web.detail.WaitingRoutes;
import io.swarmd.web.entry.Gzip;
import io.swarmd.web.live.LiveRoute;
import io.swarmd.web.live.LiveSwarm;
import io.swarmd.web.live.PollRoute;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.eclipse.jetty.server.Handler;

/** The HTTP server of the web UI. A manager runs it, or a client as a {@link ClientPage}. */
public final class WebPage implements AutoCloseable {

  private static final Limits LIMITS = new Limits(400, Duration.ofMinutes(1), Duration.ofMinutes(2));
  private static final Duration LINGER = Duration.ofSeconds(30);

  private final HttpEndpoint endpoint;
  private final LiveSwarm swarm;
  private final WebStreams streams;

  private WebPage(HttpEndpoint endpoint, LiveSwarm swarm, WebStreams streams) {
    this.endpoint = endpoint;
    this.swarm = swarm;
    this.streams = streams;
  }

  /**
   * How to serve the page.
   *
   * @param host the name of this machine that the page shows
   * @param changes whether users may change nodes and services on the page
   * @param manage whether users with a login may also edit, restart, back up and restore, and see variables and join tokens
   */
  public record Settings(Listener listener, Access access, String host, boolean changes, boolean manage) {

    public Settings(Listener listener, Access access, String host, boolean changes) {
      this(listener, access, host, changes, false);
    }

    private boolean isSecure() {
      return !(listener instanceof Listener.Tcp tcp) || tcp.tls().isPresent();
    }
  }

  /**
   * Starts the server.
   *
   * @param manager returns the channel to this node's own manager; empty while the node is no manager
   * @throws IOException when it cannot listen on the address
   */
  public static WebPage start(Settings settings, Supplier<Optional<Channel>> manager) throws IOException {
    return start(settings, manager, LINGER);
  }

  static WebPage start(Settings settings, Supplier<Optional<Channel>> manager, Duration linger) throws IOException {
    Managers own = new Managers(() -> manager.get().orElseThrow(
        () -> new Failure(503, "this node is not a manager: open the web UI on a manager")));
    Managers managers = own.forUsers();
    WebStreams streams = new WebStreams(own, settings.access);
    LiveSwarm swarm = new LiveSwarm(own, JsonNodeFactory.instance.objectNode().put("host", settings.host)
        .put("changes", settings.changes).put("login", settings.access instanceof Access.Login).toString(), linger);
    Routes routes = new Routes();
    PageFiles.routes(routes);
    new LiveRoute(swarm, streams).routes(routes);
    Permissions permissions = new Permissions(settings.access, settings.changes, settings.manage, streams, own);
    new PollRoute(swarm, streams, permissions).routes(routes);
    new ActionRoutes(managers, permissions).routes(routes);
    new ConfidentialRoutes(managers, permissions).routes(routes);
    new TimelineRoutes(managers).routes(routes);
    new TaskRoute(managers).routes(routes);
    new LogSearchRoute(managers, streams).routes(routes);
    new HistoryRoutes(swarm, streams).routes(routes);
    new WaitingRoutes(managers).routes(routes);
    new UsageRoute(managers).routes(routes);
    new VersionRoutes(managers).routes(routes);
    new RevisionRoutes(managers).routes(routes);
    new SlotRoutes(managers).routes(routes);
    new VolumeRoute(managers).routes(routes);
    new HostRoutes(managers).routes(routes);
    new LogRoute(managers, streams).routes(routes);
    if (settings.changes) {
      new ChangeRoutes(managers).routes(routes);
      new SlotRoutes(managers).changes(routes);
    }
    Handler accessFilter = AccessControl.accessFilter(settings.access, settings.isSecure(), routes, own, streams);
    routes.withHeads();
    return new WebPage(HttpEndpoint.start("the web page", List.of(settings.listener), routes, Map.of(), LIMITS,
        accessFilter), swarm, streams);
  }

  public int port() {
    return endpoint.port();
  }

  @Override
  public void close() {
    swarm.close();
    endpoint.close();
    streams.close();
  }

  /** Serves the files of the page. Browsers that have the current version get {@code 304 Not Modified}. */
  private static final class PageFiles {

    private static final Map<String, String> CONTENT_TYPES = Map.of("html", "text/html; charset=utf-8",
        "css", "text/css; charset=utf-8", "js", "text/javascript; charset=utf-8", "svg", "image/svg+xml");
    private record PageFile(String contentType, String tag, byte[] plain, byte[] gzipped) {

      Reply answer(Call call) {
        if (call.header("If-None-Match").filter(tag::equals).isPresent()) {
          return new Reply.Empty(304);
        }
        return Gzip.isAccepted(call)
            ? new Reply.File(contentType,
                Map.of("ETag", tag, "Content-Encoding", Gzip.ENCODING, "Vary", "Accept-Encoding"), gzipped)
            : new Reply.File(contentType, Map.of("ETag", tag, "Vary", "Accept-Encoding"), plain);
      }
    }

    private PageFiles() {}

    static void routes(Routes routes) {
      routes.get("/", read("page/index.html")::answer);
      // Code cannot list a directory of a jar, so a file in the directory lists the names.
      lines("page/files").forEach(name -> routes.get("/" + name, read("page/" + name)::answer));
      for (String library : lines("libraries")) {
        String[] pathAndResource = library.split(" ", 2);
        routes.get("/" + pathAndResource[0], read(pathAndResource[1])::answer);
      }
    }

    private static List<String> lines(String name) {
      return new String(bytes(name), StandardCharsets.UTF_8).lines().toList();
    }

    private static PageFile read(String name) {
      byte[] plain = bytes(name);
      CRC32C sum = new CRC32C();
      sum.update(plain);
      return new PageFile(CONTENT_TYPES.get(name.substring(name.lastIndexOf('.') + 1)),
          '"' + HexFormat.of().toHexDigits((int) sum.getValue()) + "-" + plain.length + '"', plain, Gzip.compress(plain));
    }

    private static byte[] bytes(String name) {
      try (InputStream file = PageFiles.class.getResourceAsStream(name)) {
        return file.readAllBytes();
      } catch (IOException unreadable) {
        throw new UncheckedIOException(unreadable);
      }
    }
  }
}
