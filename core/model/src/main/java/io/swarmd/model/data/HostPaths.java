package io.swarmd.model.data;

import java.util.Set;
import java.util.regex.Pattern;

/** Classifies the paths and file systems of nodes (docs/reference/orchestration/host-directories.md). Pure. */
public final class HostPaths {

  /** Applications keep data below these, as in {@code /etc/pihole} or {@code /var/log/nginx}. */
  private static final Set<String> SYSTEM_DIRECTORIES = Set.of("", "/etc", "/tmp", "/usr", "/usr/share", "/usr/src", "/var",
      "/var/lib", "/var/log", "/var/tmp", "/var/lib/docker/volumes");
  private static final Pattern SYSTEM_TREES = Pattern.compile("/(bin|boot|dev|lib|lib64|proc|run|sbin|sys|tmp/\\.X11-unix"
      + "|usr/(bin|lib|lib64|libexec|sbin|local/s?bin|share/(ca-certificates|fonts|zoneinfo))"
      + "|var/(run|lock|log/(journal|syslog|messages|auth\\.log)|lib/(containerd|dbus|docker(?!/volumes/)))"
      + "|etc/(docker|group|hostname|hosts|localtime|machine-id|os-release|passwd|pki|resolv\\.conf|ssl/certs|systemd|timezone))"
      + "(/.*)?|.*\\.sock");
  private static final Pattern NETWORK_TYPES = Pattern.compile("(fuse\\.)?(nfs4?|cifs|smb(3|fs)?|ceph(-fuse)?|glusterfs|lustre"
      + "|gfs2|ocfs2|gpfs|beegfs|afs|efs|davfs|sshfs|s3fs|gcsfuse|rclone|juicefs|seaweedfs|mfs|moosefs|lizardfs)");

  private HostPaths() {}

  /** Whether the path belongs to the operating system, so that a task expects that of its node. */
  public static boolean isSystem(String path) {
    String plain = SlotVolumes.plainPath(path);
    return SYSTEM_DIRECTORIES.contains(plain) || SYSTEM_TREES.matcher(plain).matches();
  }

  /** Whether a file system with this type and source, as {@code mount} takes them, is stored on other machines. */
  public static boolean isNetwork(String type, String source) {
    return NETWORK_TYPES.matcher(type).matches() || source.matches("//.*|[^/]*:/.*");
  }

  /** Whether both paths, or both {@code STACK:PATH} names, are equal or one contains the other. */
  public static boolean overlap(String one, String other) {
    String first = (one + "/").replace("//", "/");
    String second = (other + "/").replace("//", "/");
    return first.startsWith(second) || second.startsWith(first);
  }
}
