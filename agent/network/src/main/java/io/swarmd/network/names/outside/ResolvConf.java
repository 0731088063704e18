package io.swarmd.network.names.outside;

import io.swarmd.loop.Environment;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reads a resolv.conf file. The content is cached for one second. */
public final class ResolvConf {

  private static final Duration CACHE_TTL = Duration.ofSeconds(1);
  private static final int PORT = 53;

  /** The default server of a file that names none. */
  private static final List<InetSocketAddress> THIS_MACHINE = List.of(new InetSocketAddress("127.0.0.1", PORT));

  private record Snapshot(long nanos, List<List<String>> lines) {}

  private final Path file;
  private final Environment environment;
  private volatile Snapshot last;

  public ResolvConf(Path file, Environment environment) {
    this.file = file;
    this.environment = environment;
    this.last = new Snapshot(environment.monotonicNanos() - CACHE_TTL.toNanos(), List.of());
  }

  /** Returns the file's name servers. */
  public List<InetSocketAddress> servers() {
    List<InetSocketAddress> named = lines().stream()
        .filter(words -> words.size() > 1 && words.getFirst().equals("nameserver"))
        .flatMap(words -> server(words.get(1)).stream()).toList();
    return named.isEmpty() ? THIS_MACHINE : named;
  }

  /** Returns the values of the last line with one of these keywords. Earlier ones do not count. */
  public List<String> last(String... names) {
    return lines().stream().filter(words -> List.of(names).contains(words.getFirst()))
        .reduce((first, second) -> second).map(words -> words.subList(1, words.size())).orElse(List.of());
  }

  private List<List<String>> lines() {
    Snapshot known = last;
    long now = environment.monotonicNanos();
    if (now - known.nanos() >= CACHE_TTL.toNanos()) {
      known = new Snapshot(now, read(known.lines()));
      last = known;
    }
    return known.lines();
  }

  /** Returns the previous content if the file is missing, which happens for a moment while a program replaces it. */
  private List<List<String>> read(List<List<String>> before) {
    try {
      return Files.readAllLines(file).stream().map(line -> List.of(line.strip().split("\\s+"))).toList();
    } catch (IOException unreadable) {
      return before;
    }
  }

  /** Returns the server at an address, or empty when the text is not an address. */
  public static Optional<InetSocketAddress> server(String address) {
    try {
      return Optional.of(new InetSocketAddress(InetAddress.ofLiteral(address), PORT));
    } catch (IllegalArgumentException none) {
      return Optional.empty();
    }
  }
}
