package io.swarmd.gossip.net;

import io.swarmd.model.address.IpAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports machines whose messages no key decrypts, each at most once a minute. */
final class UnknownSenders {

  private static final Logger log = LoggerFactory.getLogger(UnknownSenders.class);
  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);
  private static final int MAX_SENDERS = 1000;

  private final Map<IpAddress, Long> reportedNanos = new ConcurrentHashMap<>();
  private final LongSupplier nanos;
  private final Consumer<IpAddress> listener;

  /** @param nanos a monotonic clock */
  UnknownSenders(LongSupplier nanos, Consumer<IpAddress> listener) {
    this.nanos = nanos;
    this.listener = listener;
  }

  void sent(IpAddress from) {
    long now = nanos.getAsLong();
    Long reported = reportedNanos.get(from);
    if (reported == null || now - reported > REPORT_INTERVAL.toNanos()) {
      if (reportedNanos.size() >= MAX_SENDERS) {
        reportedNanos.values().removeIf(time -> now - time > REPORT_INTERVAL.toNanos());
      }
      if (reportedNanos.size() < MAX_SENDERS) {
        reportedNanos.put(from, now);
        log.debug("no cluster key decrypts messages from {}", from);
        listener.accept(from);
      }
    }
  }
}
