package io.swarmd.swarmd.executor;

import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.loop.Environment;
import io.swarmd.model.address.IpAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The value of {@code --tunnel-addr} with the host's current address. A name is resolved once a minute, in the background. The
 * last address is kept while resolution fails.
 */
final class OutsideEndpoint implements Supplier<String> {

  private static final Logger log = LoggerFactory.getLogger(OutsideEndpoint.class);

  private static final long INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  private final Environment environment;
  private final Optional<HostAndPort> configured;
  private Optional<Long> lookedUpAt = Optional.empty();
  private volatile String resolved = "";

  OutsideEndpoint(Environment environment, Optional<HostAndPort> configured) {
    this.environment = environment;
    this.configured = configured;
  }

  /** Returns ADDRESS:PORT, or an empty text while there is none. */
  @Override
  public synchronized String get() {
    long now = environment.monotonicNanos();
    if (configured.isPresent() && lookedUpAt.filter(before -> now - before < INTERVAL_NANOS).isEmpty()) {
      lookedUpAt = Optional.of(now);
      if (IpAddress.parse(configured.get().host()).isPresent()) {
        resolved = configured.get().toString();
      } else {
        Thread.ofVirtual().name("tunnel-addr").start(() -> lookUp(configured.get()));
      }
    }
    return resolved;
  }

  private void lookUp(HostAndPort name) {
    try {
      resolved = new HostAndPort(InetAddress.getByName(name.host()).getHostAddress(), name.port()).toString();
    } catch (UnknownHostException unknown) {
      log.warn("--tunnel-addr: cannot resolve {}", name.host());
    }
  }
}
