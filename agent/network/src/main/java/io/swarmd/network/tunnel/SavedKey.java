package io.swarmd.network.tunnel;

import io.swarmd.identity.file.DurableFile;
import io.swarmd.identity.file.FileFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the WireGuard key by which other nodes know this one, for a boot without managers. The file is one line: the node id, its
 * data path address and the private key. Methods block. Not thread-safe.
 */
final class SavedKey {

  private static final Logger log = LoggerFactory.getLogger(SavedKey.class);
  private static final Pattern LINE = Pattern.compile("(\\S+) (\\S*) (\\p{XDigit}{64})\n");

  private record Identity(PublicKey key, String address) {}

  private final Path file;
  private final String nodeId;
  private Optional<Identity> written = Optional.empty();
  private boolean failing;

  SavedKey(Path file, String nodeId) {
    this.file = file;
    this.nodeId = nodeId;
  }

  /** Writes only changes. After a failure, the next call tries again. */
  void save(TunnelDevice device, String dataAddress) {
    Optional<Identity> identity = Optional.of(new Identity(device.publicKey(), dataAddress));
    if (identity.equals(written)) {
      return;
    }
    String line = nodeId + " " + dataAddress + " " + HexFormat.of().formatHex(device.privateKey()) + "\n";
    try {
      DurableFile.write(file, line.getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
      written = identity;
      failing = false;
    } catch (IOException failure) {
      // An outdated key could replace one that works.
      delete();
      if (!failing) {
        log.warn("cannot save the WireGuard key in {}: {}", file, FileFailure.of(failure));
      }
      failing = true;
    }
  }

  /**
   * Returns the private key, unless the file is from another node or machine: with the original's key, a clone would divert its
   * traffic.
   */
  Optional<byte[]> load(Collection<String> machineAddresses) {
    try {
      Matcher line = LINE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
      if (!line.matches()) {
        throw new IOException("it is damaged");
      }
      boolean isOwn = line.group(1).equals(nodeId) && machineAddresses.contains(line.group(2));
      return isOwn ? Optional.of(HexFormat.of().parseHex(line.group(3))) : Optional.empty();
    } catch (NoSuchFileException neverSaved) {
      return Optional.empty();
    } catch (IOException unreadable) {
      log.warn("ignoring the saved WireGuard key in {}: {}", file, unreadable.getMessage());
      return Optional.empty();
    }
  }

  void delete() {
    var _ = file.toFile().delete();
    written = Optional.empty();
  }
}
