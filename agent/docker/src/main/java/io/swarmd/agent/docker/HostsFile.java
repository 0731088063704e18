package io.swarmd.agent.docker;

import com.github.dockerjava.api.command.InspectContainerResponse;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code /etc/hosts} of a container, which maps its name to its address. Engines from version 28 write the IPv4 addresses
 * of our network driver as IPv4-mapped IPv6 addresses, which many programs do not recognize as their own.
 */
final class HostsFile {

  private static final Logger log = LoggerFactory.getLogger(HostsFile.class);
  private static final String MAPPED = "(?m)^::ffff:(?=\\d+\\.)";

  private HostsFile() {}

  /** Rewrites the addresses as plain IPv4. The file is changed in place, because the container has it mounted. */
  static void fix(InspectContainerResponse container) {
    String path = container.getHostsPath();
    if (path == null || path.isEmpty() || !Files.isWritable(Path.of(path))) {
      return;
    }
    try {
      String text = Files.readString(Path.of(path));
      String fixed = text.replaceAll(MAPPED, "");
      if (!fixed.equals(text)) {
        // The text is shorter, so it needs no new block, which a full disk would refuse after a truncation.
        byte[] bytes = fixed.getBytes(StandardCharsets.UTF_8);
        try (RandomAccessFile file = new RandomAccessFile(path, "rw")) {
          file.write(bytes);
          file.setLength(bytes.length);
        }
      }
    } catch (IOException unwritten) {
      log.warn("container {} may not find its own address: {}", container.getId(), unwritten.getMessage());
    }
  }
}
