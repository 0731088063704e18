package io.swarmd.swarmd;

import io.grpc.Channel;
import io.swarmd.agent.exec.MachineDescription;
import io.swarmd.dockerapi.swarm.ManagerGate;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.web.WebPage;
import io.swarmd.web.access.Access;
import io.swarmd.web.access.OneTimeLink;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the web UI, if it is enabled. It starts before the node, so that a port that is in use is reported first. */
final class WebUiLauncher implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(WebUiLauncher.class);

  private final Options options;
  private final Optional<WebPage.Settings> settings;
  private final Optional<WebPage> page;
  private volatile Supplier<Optional<Channel>> manager = Optional::empty;

  private WebUiLauncher(Options options) {
    this.options = options;
    settings = options.web.isEnabled() ? Optional.of(options.web.settings(options.engineApi,
        options.hostname.isEmpty() ? MachineDescription.hostname() : options.hostname)) : Optional.empty();
    page = settings.map(this::start);
  }

  /** @throws InvalidOption when the address is not available, or a file cannot be used */
  static WebUiLauncher of(Options options) {
    return new WebUiLauncher(options);
  }

  private WebPage start(WebPage.Settings chosen) {
    try {
      WebPage started = WebPage.start(chosen, () -> manager.get());
      log.info("the web page is served on port {}", started.port());
      return started;
    } catch (IOException failed) {
      throw new InvalidOption("--listen-web: " + failed.getMessage());
    }
  }

  /** Shows the swarm of this node from now on. The state directory is now known to be this daemon's, so it gets the link. */
  void show(Supplier<Optional<Channel>> own, Supplier<Optional<String>> managerFailure) {
    manager = () -> {
      Optional<Channel> channel = own.get();
      if (channel.isEmpty()) {
        ManagerGate.refuseIfFailed(managerFailure.get());
      }
      return channel;
    };
    if (settings.isPresent() && settings.get().access() instanceof Access.ThisMachine(OneTimeLink link)) {
      link.publishTo(this::writeLink);
      log.info("a one-time link to the web UI is in {}", StateDirectory.webLink(options.stateDirectory));
    }
  }

  /** Logs can be read by more users than the state directory. A full disk must not stop the node. */
  private void writeLink(String fragment) {
    Path file = StateDirectory.webLink(options.stateDirectory);
    String link = "http://" + new HostAndPort(options.web.address().host(), page.orElseThrow().port()) + "/" + fragment;
    try {
      DurableFile.write(file, (link + "\n").getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
    } catch (IOException failed) {
      log.error("cannot write a new link to the web UI to {}: {}; use 'swarmctl web'", file, failed.getMessage());
    }
  }

  @Override
  public void close() {
    page.ifPresent(WebPage::close);
  }
}
