package io.swarmd.swarmd.swarmmode;

import io.swarmd.identity.file.DamagedFiles;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.model.address.IpAddress;
import io.swarmd.swarmd.flags.KnownAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses given to {@code docker swarm init} and {@code join}, saved beside the node's state for restarts of the daemon.
 * They apply until the daemon is started with a different address on its command line, or their interface has a new one.
 */
final class RememberedAddresses {

  static final String LISTEN = "--listen-remote-api";
  static final String ADVERTISE = "--advertise-remote-api";
  static final String DATA_PATH = "--data-path-addr";
  static final List<String> FLAGS = List.of(LISTEN, ADVERTISE, DATA_PATH);

  private static final Logger log = LoggerFactory.getLogger(RememberedAddresses.class);

  private final Path chosen;
  /** The daemon's command line when they were saved. */
  private final Path daemonFlagsFile;
  /** The machine's addresses when they were saved. */
  private final Path interfacesFile;
  private final Supplier<InterfaceAddresses> machine;

  RememberedAddresses(Path directory, Supplier<InterfaceAddresses> machine) {
    this.machine = machine;
    this.interfacesFile = directory.resolve("engine-api.interfaces");
    this.chosen = directory.resolve("engine-api.flags");
    this.daemonFlagsFile = directory.resolve("engine-api.daemon-flags");
  }

  /**
   * The addresses by their flags; none when no client ever gave any.
   *
   * @param current the addresses on the daemon's current command line
   */
  Map<String, String> effective(Map<String, String> current) {
    Map<String, String> remembered = read(chosen);
    if (remembered.isEmpty()) {
      return remembered;
    }
    Map<String, String> effective = effective(remembered, read(daemonFlagsFile), current, KnownAddress::isLocal);
    if (!effective.equals(remembered)) {
      log.info("this node's addresses change from {} to {}, as set by the flags of swarmd", remembered, effective);
    }
    InterfaceAddresses saved = savedInterfaces();
    InterfaceAddresses now = machine.get();
    effective.replaceAll((flag, address) -> address.equals(current.get(flag)) ? address : followed(flag, address, saved, now));
    return effective;
  }

  private static String followed(String flag, String address, InterfaceAddresses saved, InterfaceAddresses now) {
    Optional<String> moved = ipOf(address).flatMap(old -> saved.successor(old, now))
        .map(next -> flag.equals(DATA_PATH) ? next.toString() : address.replace(hostOf(address), next.toString()));
    moved.ifPresent(next -> log.info("this machine has a new address: {} changes from {} to {}", flag, address, next));
    return moved.orElse(address);
  }

  private static Optional<IpAddress> ipOf(String address) {
    return IpAddress.parse(address).or(() -> IpAddress.parse(hostOf(address)));
  }

  private InterfaceAddresses savedInterfaces() {
    try {
      return InterfaceAddresses.parse(Files.readString(interfacesFile));
    } catch (IOException missingOrDamaged) {
      return new InterfaceAddresses(Map.of());
    }
  }

  /**
   * An address on the current command line overrides the saved one, and values that belong to an old address are dropped with it.
   */
  static Map<String, String> effective(Map<String, String> remembered, Map<String, String> before, Map<String, String> current,
      Predicate<String> isHere) {
    Map<String, String> effective = new LinkedHashMap<>(remembered);
    Map<String, String> typed = new LinkedHashMap<>(current);
    typed.entrySet().removeIf(flag -> flag.getValue().equals(before.get(flag.getKey())));
    if (typed.containsKey(LISTEN)) {
      effective.remove(ADVERTISE);
    }
    if (typed.containsKey(LISTEN) || typed.containsKey(ADVERTISE)) {
      effective.computeIfPresent(DATA_PATH, (flag, address) -> isHere.test(address) ? address : null);
    }
    effective.putAll(typed);
    return effective;
  }

  private static Map<String, String> read(Path file) {
    try {
      List<String> words = Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList()
          : List.of();
      Map<String, String> flags = new LinkedHashMap<>();
      for (int at = 0; at + 1 < words.size(); at += 2) {
        flags.put(words.get(at), words.get(at + 1));
      }
      if (words.size() != 2 * flags.size() || !FLAGS.containsAll(flags.keySet())
          || flags.values().stream().anyMatch(address -> address.matches(".*[\\x00\\x{FFFD}].*"))) {
        new DamagedFiles(file.getParent()).setAside(file, "it is not a list of addresses");
        flags.clear();
      }
      return flags;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** @param current the addresses on the daemon's current command line */
  void write(Map<String, String> addresses, Map<String, String> current) {
    try {
      replace(daemonFlagsFile, current);
      replace(chosen, addresses);
      InterfaceAddresses saved = savedInterfaces();
      InterfaceAddresses now = machine.get();
      // A start while an interface is down must not forget which address it had.
      if (!now.equals(saved) && addresses.values().stream().flatMap(address -> ipOf(address).stream())
          .filter(saved::has).allMatch(now::has)) {
        DurableFile.write(interfacesFile, now.text().getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static void replace(Path file, Map<String, String> flags) throws IOException {
    String text = toArguments(flags).stream().map(word -> word + "\n").collect(Collectors.joining());
    DurableFile.write(file, text.getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
  }

  /** As arguments of a command line. */
  static List<String> toArguments(Map<String, String> flags) {
    return flags.entrySet().stream().flatMap(flag -> Stream.of(flag.getKey(), flag.getValue())).toList();
  }

  /** An address without its port; an IPv6 address without brackets. */
  static String hostOf(String address) {
    return address.replaceAll(":\\d+$|[\\[\\]]", "");
  }
}
