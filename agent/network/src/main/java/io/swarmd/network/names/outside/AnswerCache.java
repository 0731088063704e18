package io.swarmd.network.names.outside;

import io.swarmd.loop.Environment;
import io.swarmd.network.names.wire.Answer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.xbill.DNS.DNSInput;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Caches the answers of other servers for as long as their records allow. */
public final class AnswerCache {

  /** Resolvers with search domains repeat queries for missing names, but a program may be waiting for one to be registered. */
  private static final long MAX_NEGATIVE_SECONDS = 5;

  private static final int MAX_ENTRIES = 256;
  private static final int CODE = 3;
  private static final int CODE_BITS = 0x0F;

  /** An answer, when it arrived on the monotonic clock, and where its TTL fields are. */
  private record Cached(byte[] answer, long since, long seconds, List<Integer> ttlOffsets) {

    Optional<byte[]> at(long now) {
      long age = TimeUnit.NANOSECONDS.toSeconds(now - since);
      if (age >= seconds) {
        return Optional.empty();
      }
      ByteBuffer aged = ByteBuffer.wrap(answer.clone());
      ttlOffsets.forEach(offset -> aged.putInt(offset, (int) Math.max(0, aged.getInt(offset) - age)));
      return Optional.of(aged.array());
    }
  }

  private final Environment environment;
  private final Duration maxAge;
  private final SequencedMap<ByteBuffer, Cached> answers = new LinkedHashMap<>();

  /** @param maxAge the limit for answers with records */
  public AnswerCache(Environment environment, Duration maxAge) {
    this.environment = environment;
    this.maxAge = maxAge;
  }

  public synchronized Optional<byte[]> find(ByteBuffer question) {
    return Optional.ofNullable(answers.get(question)).flatMap(cached -> cached.at(environment.monotonicNanos()));
  }

  public synchronized void cache(ByteBuffer question, byte[] answer) {
    answers.remove(question);
    read(answer).filter(cached -> cached.seconds() > 0).ifPresent(cached -> answers.put(question, cached));
    if (answers.size() > MAX_ENTRIES) {
      answers.pollFirstEntry();
    }
  }

  private Optional<Cached> read(byte[] answer) {
    try {
      Message message = new Message(answer);
      if (answer.length > Answer.MAX_PACKET_BYTES || message.getHeader().getFlag(Flags.TC)
          || (message.getRcode() != Rcode.NOERROR && message.getRcode() != Rcode.NXDOMAIN)) {
        return Optional.empty();
      }
      return Optional.of(new Cached(answer, environment.monotonicNanos(), seconds(message), ttlOffsets(answer, message)));
    } catch (IOException | RuntimeException malformed) { // the library throws various exceptions
      return Optional.empty();
    }
  }

  /** A negative answer, which may contain aliases, is cached only as its SOA record allows (RFC 2308). */
  private long seconds(Message message) {
    List<Record> records = message.getSection(Section.ANSWER);
    long limit = records.stream().anyMatch(record -> record.getType() == message.getQuestion().getType()) ? maxAge.toSeconds()
        : message.getSection(Section.AUTHORITY).stream().filter(SOARecord.class::isInstance).map(SOARecord.class::cast)
            .mapToLong(zone -> Math.min(MAX_NEGATIVE_SECONDS, Math.min(zone.getTTL(), zone.getMinimum()))).findFirst().orElse(0);
    return records.stream().mapToLong(Record::getTTL).reduce(limit, Math::min);
  }

  private static List<Integer> ttlOffsets(byte[] answer, Message message) throws IOException {
    List<Integer> offsets = new ArrayList<>();
    DNSInput in = new DNSInput(answer);
    in.jump(Header.LENGTH);
    for (int section = Section.QUESTION; section <= Section.ADDITIONAL; section++) {
      for (Record record : message.getSection(section)) {
        var _ = new Name(in);
        in.readU32(); // type and class
        if (section != Section.QUESTION) {
          if (record.getType() != Type.OPT) { // which has flags there
            offsets.add(in.current());
          }
          in.readU32();
          in.readByteArray(in.readU16());
        }
      }
    }
    return offsets;
  }

  /** Returns the response code. */
  static int code(byte[] answer) {
    return answer[CODE] & CODE_BITS;
  }
}
