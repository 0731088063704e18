package io.swarmd.network;

import io.swarmd.api.v1.NetworkFault;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.identity.file.FileFailure;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.status.NextStep;
import io.swarmd.network.overlay.MachineAddresses;
import io.swarmd.network.overlay.Underlay;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps task traffic on a private interface. While that is missing, as a VPN's is early in a boot, the default route is the only
 * one to the managers, and the node would choose its public address (docs/reference/data-plane.md, 2.1). Thread-safe.
 */
public final class DataPathPin {

  private static final Logger log = LoggerFactory.getLogger(DataPathPin.class);
  private static final Pattern ADDRESS_AND_MTU = Pattern.compile("(\\S+) (\\d{1,6})");

  private final Path file;
  private Optional<Underlay> pinned;

  public DataPathPin(Path stateDirectory) {
    file = stateDirectory.resolve("worker").resolve("data-path");
    pinned = load();
  }

  public synchronized Optional<Underlay> get() {
    return pinned;
  }

  /**
   * Returns the address to use, and saves it if it is on a private interface.
   *
   * @param isConfigured whether a flag names the detected address
   */
  public synchronized IpAddress choose(IpAddress detected, boolean isConfigured, MachineAddresses machine) {
    boolean isFallback = detected.isLoopback() || machine.hasDefaultRoute(detected);
    Optional<IpAddress> previous = pinned.map(Underlay::address);
    if (isFallback && !isConfigured && previous.isPresent()) {
      return previous.get();
    }
    boolean isPrivate = !isFallback && (machine.outward().isPresent() || previous.isPresent());
    Optional<Underlay> next = isPrivate ? Underlay.of(detected, machine.own()) : Optional.empty();
    if (!next.equals(pinned)) {
      previous.filter(old -> !old.equals(detected))
          .ifPresent(old -> log.warn("the data path address has changed from {} to {}", old, detected));
      pinned = next;
      save();
    }
    return detected;
  }

  /** The fault of a node whose machine lacks its data path address. */
  public static NetworkFault missing(IpAddress address) {
    return NetworkFault.newBuilder().setCode(NetworkFault.Code.ADDRESS_MISSING)
        .setText("no interface has its data path address " + address + ": its tasks cannot reach tasks on other nodes")
        .setNextStep(NextStep.RESTORE_INTERFACE.text()).build();
  }

  private Optional<Underlay> load() {
    try {
      Matcher saved = ADDRESS_AND_MTU.matcher(Files.readString(file).strip());
      if (saved.matches()) {
        return IpAddress.parse(saved.group(1)).map(address -> new Underlay(address, Integer.parseInt(saved.group(2))));
      }
      log.warn("ignoring the data path address in {}: {}", file, "it is damaged");
    } catch (NoSuchFileException neverSaved) {
      return Optional.empty();
    } catch (IOException failure) {
      log.warn("ignoring the data path address in {}: {}", file, FileFailure.of(failure));
    }
    return Optional.empty();
  }

  private void save() {
    try {
      if (pinned.isEmpty()) {
        Files.deleteIfExists(file);
        return;
      }
      String line = pinned.get().address() + " " + pinned.get().mtu() + "\n";
      Files.createDirectories(file.getParent());
      DurableFile.write(file, line.getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
    } catch (IOException failure) {
      log.warn("cannot save the data path address in {}: {}", file, FileFailure.of(failure));
    }
  }
}
