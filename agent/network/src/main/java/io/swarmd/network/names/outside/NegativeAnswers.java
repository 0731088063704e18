package io.swarmd.network.names.outside;

import io.swarmd.loop.Environment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;

/**
 * Caches negative answers for a few seconds, if their zone allows it. Resolvers with search domains repeat queries for the same
 * missing names.
 */
final class NegativeAnswers {

  private static final long MAX_TTL_SECONDS = 5;
  private static final int MAX_ENTRIES = 256;

  private static final int CODE = 3;
  private static final int CODE_BITS = 0x0F;

  /** @param until the expiry, on the monotonic clock */
  private record Cached(byte[] answer, long until) {}

  private final Environment environment;
  private final Map<ByteBuffer, Cached> answers = new LinkedHashMap<>() {
    @Override
    protected boolean removeEldestEntry(Map.Entry<ByteBuffer, Cached> eldest) {
      return size() > MAX_ENTRIES;
    }
  };

  NegativeAnswers(Environment environment) {
    this.environment = environment;
  }

  synchronized Optional<byte[]> find(ByteBuffer question) {
    return Optional.ofNullable(answers.get(question))
        .filter(kept -> environment.monotonicNanos() - kept.until() < 0).map(Cached::answer);
  }

  synchronized void cache(ByteBuffer question, byte[] answer) {
    answers.remove(question);
    long seconds = Math.min(MAX_TTL_SECONDS, ttlSeconds(answer));
    if (seconds > 0) {
      answers.put(question, new Cached(answer, environment.monotonicNanos() + TimeUnit.SECONDS.toNanos(seconds)));
    }
  }

  /** Returns how many seconds a negative answer may be cached, according to the SOA record that comes with it (RFC 2308). */
  private static long ttlSeconds(byte[] answer) {
    if (code(answer) != Rcode.NXDOMAIN && code(answer) != Rcode.NOERROR) {
      return 0;
    }
    try {
      Message message = new Message(answer);
      return !message.getSection(Section.ANSWER).isEmpty() ? 0 : message.getSection(Section.AUTHORITY).stream()
          .filter(SOARecord.class::isInstance).map(SOARecord.class::cast)
          .mapToLong(zone -> Math.min(zone.getTTL(), zone.getMinimum())).findFirst().orElse(0);
    } catch (IOException malformed) {
      return 0;
    }
  }

  /** Returns the response code. */
  static int code(byte[] answer) {
    return answer[CODE] & CODE_BITS;
  }
}
