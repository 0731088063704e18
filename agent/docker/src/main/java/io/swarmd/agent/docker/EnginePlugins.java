package io.swarmd.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventType;
import io.swarmd.agent.docker.engine.AnswerStream;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.csi.DriverEndpoint;
import io.swarmd.csi.DriverEndpoint.SharedDirectory;
import io.swarmd.csi.DriverSource;
import io.swarmd.model.volume.DriverName;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the CSI plugins among the plugins of the local Docker Engine, and remembers them while the Engine is down. */
public final class EnginePlugins implements DriverSource {

  private static final Logger log = LoggerFactory.getLogger(EnginePlugins.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Engine engine;
  private final Thread search;
  private volatile Consumer<List<DriverEndpoint>> found = places -> { };
  private volatile Events current = new Events();
  private volatile boolean closed;

  /** @param address {@code unix:///path} */
  public EnginePlugins(String address) {
    engine = new Engine(address);
    search = Thread.ofVirtual().name("engine-plugins").unstarted(this::search);
  }

  /** The socket of the plug-in with this name, if the Engine is on this machine and runs it as a secret driver. Blocks. */
  public static Optional<Path> secretDriver(String address, String name) {
    if (!address.startsWith("unix:")) {
      return Optional.empty();
    }
    try (Engine engine = new Engine(address)) {
      return engine.json("/plugins").valueStream()
          .filter(plugin -> DriverName.isSame(plugin.path("Name").asText(), name) && Plugins.runsAs(Plugins.SECRETS, plugin))
          .findFirst().map(Plugins::socket);
    } catch (EngineRefusal | TemporaryFailure without) {
      return Optional.empty();
    }
  }

  @Override
  public void watch(Consumer<List<DriverEndpoint>> consumer) {
    found = consumer;
    search.start();
  }

  private void search() {
    boolean reported = false;
    while (!closed) {
      // Events are replayed from this time, so no change between listing and subscribing is missed.
      Instant read = Instant.now();
      Events events = new Events();
      current = events;
      try {
        refresh();
        reported = true;
        events.untilTheyEnd(read);
      } catch (EngineRefusal without) {
        // Another Docker API implementation, without plugin support.
        found.accept(List.of());
        return;
      } catch (RuntimeException away) {
        if (!reported) {
          found.accept(List.of());
          reported = true;
        }
      }
      LockSupport.parkNanos(RETRY_DELAY.toNanos());
    }
  }

  private void refresh() {
    found.accept(Plugins.drivers(engine.json("/plugins"), Path.of(engine.json("/info").path("DockerRootDir").asText())));
  }

  /** Events of plug-ins, such as enable and disable. */
  private final class Events extends AnswerStream<Event> {

    void untilTheyEnd(Instant since) {
      engine.read(client -> {
        client.eventsCmd().withEventTypeFilter(EventType.PLUGIN).withSince(Long.toString(since.getEpochSecond())).exec(this);
        return end.join();
      });
    }

    @Override
    public void onNext(Event event) {
      try {
        refresh();
      } catch (RuntimeException away) {
        log.debug("cannot list plugins; will retry when the Engine is back", away);
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    current.close();
    LockSupport.unpark(search);
    engine.close();
  }

  /** Reads the Engine's list of plug-ins. Pure functions. */
  static final class Plugins {

    private static final Logger log = LoggerFactory.getLogger(Plugins.class);
    /** The plugin socket directory of every Engine, regardless of its data root. */
    private static final Path SOCKETS = Path.of("/run/docker/plugins");
    private static final Pattern DRIVER = Pattern.compile("docker\\.csi(node|controller)/1\\..*");
    private static final Pattern SECRETS = Pattern.compile("docker\\.secretprovider/1\\..*");
    private static final Path STAGING = Path.of("/data/staged");

    private Plugins() {}

    /** @param root the Engine's directory for its data */
    static List<DriverEndpoint> drivers(JsonNode plugins, Path root) {
      List<DriverEndpoint> drivers = new ArrayList<>();
      for (JsonNode plugin : plugins) {
        if (runsAs(DRIVER, plugin)) {
          drivers.add(toEndpoint(plugin, root.resolve("plugins").resolve(plugin.path("Id").asText())));
        }
      }
      return drivers;
    }

    private static boolean runsAs(Pattern kind, JsonNode plugin) {
      return plugin.path("Enabled").asBoolean()
          && plugin.at("/Config/Interface/Types").valueStream().anyMatch(type -> kind.matcher(type.asText()).matches());
    }

    private static Path socket(JsonNode plugin) {
      return SOCKETS.resolve(plugin.path("Id").asText()).resolve(plugin.at("/Config/Interface/Socket").asText());
    }

    /** @param files the plugin's directory on the host */
    private static DriverEndpoint toEndpoint(JsonNode plugin, Path files) {
      String name = plugin.path("Name").asText();
      String shared = plugin.path("Config").path("PropagatedMount").asText();
      if (shared.isEmpty()) {
        log.info("the plug-in {} has no propagatedMount: volumes it mounts cannot be used by tasks", name);
      }
      return new DriverEndpoint(name, socket(plugin),
          new SharedDirectory(STAGING, files.resolve("rootfs").resolve(STAGING.toString().substring(1))),
          new SharedDirectory(Path.of(shared.isEmpty() ? "/data/published" : shared), files.resolve("propagated-mount")));
    }
  }
}
