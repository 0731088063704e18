package io.swarmd.model.port;

import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.IngressShare;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Consecutive ports of one protocol, or a single port. Ordered by protocol, then by number.
 *
 * @param last inclusive
 */
public record PortRange(Protocol protocol, int first, int last) implements Comparable<PortRange> {

  private static final Comparator<PortRange> ORDER =
      Comparator.comparing(PortRange::protocol).thenComparingInt(PortRange::first).thenComparingInt(PortRange::last);

  /** A single port. */
  public PortRange(Protocol protocol, int number) {
    this(protocol, number, number);
  }

  public static PortRange of(IngressPort item) {
    return new PortRange(item.getProtocol(), item.getPublishedPort(), Math.max(item.getPublishedPort(), item.getLastPort()));
  }

  public static PortRange of(IngressShare item) {
    return new PortRange(item.getProtocol(), item.getPublishedPort(), Math.max(item.getPublishedPort(), item.getLastPort()));
  }

  /** Cuts ranges at each other's ends. The pieces cover the same ports and do not overlap. */
  public static NavigableSet<PortRange> split(Collection<PortRange> ranges) {
    NavigableMap<PortRange, Integer> depthChanges = new TreeMap<>();
    for (PortRange range : ranges) {
      depthChanges.merge(new PortRange(range.protocol, range.first), 1, Integer::sum);
      depthChanges.merge(new PortRange(range.protocol, range.last + 1), -1, Integer::sum);
    }
    NavigableSet<PortRange> pieces = new TreeSet<>();
    int depth = 0;
    int first = 0;
    for (Map.Entry<PortRange, Integer> cut : depthChanges.entrySet()) {
      if (depth > 0) {
        pieces.add(new PortRange(cut.getKey().protocol, first, cut.getKey().first - 1));
      }
      depth += cut.getValue();
      first = cut.getKey().first;
    }
    return pieces;
  }

  /** The ranges that begin within this one, as a view. */
  public NavigableSet<PortRange> partsIn(NavigableSet<PortRange> ranges) {
    return ranges.subSet(new PortRange(protocol, first), true, new PortRange(protocol, last + 1), false);
  }

  /** The one that overlaps this range, or the last of them. The ranges must not overlap each other. */
  public Optional<PortRange> findIn(NavigableSet<PortRange> ranges) {
    return Optional.ofNullable(ranges.lower(new PortRange(protocol, last + 1))).filter(this::overlaps);
  }

  public boolean overlaps(PortRange other) {
    return protocol == other.protocol && first <= other.last && other.first <= last;
  }

  public boolean isSingle() {
    return first == last;
  }

  public int size() {
    return last - first + 1;
  }

  /** Each port as a range of its own. */
  public Stream<PortRange> singles() {
    return IntStream.rangeClosed(first, last).mapToObj(number -> new PortRange(protocol, number));
  }

  /** The value of {@code last_port} in the network state. */
  public int lastPortField() {
    return isSingle() ? 0 : last;
  }

  /** Such as {@code 80} or {@code 5000-5999}. */
  public String numbers() {
    return isSingle() ? Integer.toUnsignedString(first) : first + "-" + last;
  }

  public String protocolName() {
    return protocol.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public int compareTo(PortRange other) {
    return ORDER.compare(this, other);
  }

  /** Such as {@code 80/tcp} or {@code 5000-5999/udp}. */
  @Override
  public String toString() {
    return numbers() + "/" + protocolName();
  }
}
