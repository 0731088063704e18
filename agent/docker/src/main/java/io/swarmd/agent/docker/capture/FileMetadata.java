package io.swarmd.agent.docker.capture;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.swarmd.agent.system.ExtendedAttributes;
import io.swarmd.agent.system.SystemCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Gives a copy the owner, mode, time and extended attributes of its original. */
final class FileMetadata {

  /** It is specific to the host, and the Engine sets it again. */
  private static final String SELINUX_LABEL = "security.selinux";

  private FileMetadata() {}

  static void apply(RawPath copy, FileEntry original, Map<String, String> attributes) throws IOException {
    Path path = copy.toPath();
    // The owner first: changing it clears the set-ID bits and capabilities.
    Files.setAttribute(path, "unix:uid", original.user(), NOFOLLOW_LINKS);
    Files.setAttribute(path, "unix:gid", original.group(), NOFOLLOW_LINKS);
    for (String name : ExtendedAttributes.read(copy.bytes()).keySet()) {
      if (!attributes.containsKey(name) && !name.equals(SELINUX_LABEL)) {
        ExtendedAttributes.remove(copy.bytes(), name);
      }
    }
    if (!original.isLink()) {
      Files.setAttribute(path, "unix:mode", original.mode());
    }
    for (Map.Entry<String, String> attribute : attributes.entrySet()) {
      if (!attribute.getKey().equals(SELINUX_LABEL)) {
        ExtendedAttributes.write(copy.bytes(), attribute.getKey(), attribute.getValue());
      }
    }
    SystemCalls.setTimes(copy.toBytes(), original.modified());
  }
}
