package io.swarmd.agent.docker.data;

import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.digest.Sha256;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A path on a file server (docs/reference/orchestration/host-directories.md, rule 4). Pure. */
record MountSource(String server, String path) {

  /** The sources of other types name a local device or setting, or their clients number inodes by themselves. */
  private static final Pattern TYPES = Pattern.compile("nfs4?|cifs|smb3|ceph|lustre|(fuse\\.)?glusterfs");
  private static final Pattern SHARE = Pattern.compile("//([^/]+)(/.*)");
  private static final Pattern CEPH = Pattern.compile("[^@/]*@([^=/]+)=(/.*)");
  private static final Pattern EXPORT = Pattern.compile("([^/]+):(.+)");
  private static final Pattern ADDRESS_OPTION = Pattern.compile("(?:^|,)addr=([^,]+)");
  private static final Pattern LOOPBACK = Pattern.compile("(localhost[\\w.]*|ip6-localhost|127\\.[\\d.]+|\\[::1])([:,@].*)?");

  MountSource {
    server = normalize(server);
    path = SlotVolumes.plainPath("/" + path);
  }

  /** Takes fields of {@code /proc/self/mounts}. Empty if they do not identify a server. */
  static Optional<MountSource> of(String type, String source, String options) {
    if (!TYPES.matcher(type).matches()) {
      return Optional.empty();
    }
    for (Pattern form : List.of(SHARE, CEPH, EXPORT)) {
      Matcher parts = form.matcher(source);
      if (parts.matches()) {
        // A name may resolve differently on each node, so the address that the kernel uses takes precedence.
        Matcher address = ADDRESS_OPTION.matcher(options);
        return Optional.of(new MountSource(address.find() ? address.group(1) : parts.group(1), parts.group(2)));
      }
    }
    return Optional.empty();
  }

  private static String normalize(String server) {
    try {
      InetAddress address = InetAddress.ofLiteral(server.replaceFirst("%[^]]*", ""));
      return address.isLoopbackAddress() || address.isAnyLocalAddress() ? "localhost" : address.getHostAddress();
    } catch (IllegalArgumentException name) {
      return server.toLowerCase(Locale.ROOT);
    }
  }

  MountSource resolve(String relativePath) {
    return new MountSource(server, path + "/" + relativePath);
  }

  /** Whether the server is the machine with these addresses. The same text then means another server on each node. */
  boolean isOn(Set<String> addresses) {
    return LOOPBACK.matcher(server).matches() || addresses.stream().map(MountSource::normalize).anyMatch(server::equals);
  }

  /** Team members see it, so it must not reveal the server. */
  String digest() {
    return Sha256.hex(server + ":" + path);
  }
}
