package io.swarmd.swarmd;

import io.grpc.Channel;
import io.swarmd.agent.exec.MachineDescription;
import io.swarmd.dockerapi.swarm.ManagerGate;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.web.WebPage;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the web UI, if it is enabled. It starts before the node, so that a port that is in use is reported first. */
final class WebUiLauncher implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(WebUiLauncher.class);

  private final Optional<WebPage> page;
  private volatile Supplier<Optional<Channel>> manager = Optional::empty;

  private WebUiLauncher(Options options) {
    page = options.web.isEnabled() ? Optional.of(start(options)) : Optional.empty();
  }

  /** @throws InvalidOption when the address is not available, or a file cannot be used */
  static WebUiLauncher of(Options options) {
    return new WebUiLauncher(options);
  }

  private WebPage start(Options options) {
    try {
      WebPage started = WebPage.start(options.web.settings(options.engineApi,
          options.hostname.isEmpty() ? MachineDescription.hostname() : options.hostname), () -> manager.get());
      log.info("the web page is served on port {}", started.port());
      return started;
    } catch (IOException failed) {
      throw new InvalidOption("--listen-web: " + failed.getMessage());
    }
  }

  /** Shows the swarm of this node from now on. */
  void show(Supplier<Optional<Channel>> own, Supplier<Optional<String>> managerFailure) {
    manager = () -> {
      Optional<Channel> channel = own.get();
      if (channel.isEmpty()) {
        ManagerGate.refuseIfFailed(managerFailure.get());
      }
      return channel;
    };
  }

  @Override
  public void close() {
    page.ifPresent(WebPage::close);
  }
}
