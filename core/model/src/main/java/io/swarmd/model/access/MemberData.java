package io.swarmd.model.access;

import io.swarmd.api.Annotations;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.Mount;
import io.swarmd.api.SecretReference;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeSecret;
import io.swarmd.api.VolumeSpec;
import io.swarmd.model.engine.TmpfsOption;
import io.swarmd.model.volume.VolumeSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Checks a team member's mounts, volumes, secrets and configs (docs/reference/teams/fields.md, 3.2). */
final class MemberData {

  private static final Pattern VOLUME_NAME = Pattern.compile("[\\w.*-]+");
  /** As words or as a JSON list. */
  private static final Pattern TMPFS_OPTIONS = Pattern.compile(
      "(?:[\\[\\]\", =%]|(?:no)?exec|null|[ug]id|nr_inodes|noatime|size|\\d[kmg]?){0,128}");
  /** A driver passes the type to {@code mount}, where other types give access to host or remote file systems. */
  private static final Set<String> FILE_SYSTEMS = Set.of("", "ext3", "ext4", "xfs", "btrfs");
  private static final String NOT_ITS_OWN = ": it is neither owned by the team nor allowed by the policy";

  private MemberData() {}

  static Optional<String> mount(Member member, Mount mount) {
    String source = mount.getSource();
    return switch (mount.getType()) {
      case BIND -> bind(member, source);
      case VOLUME -> source.isEmpty() ? Optional.empty() : volume(member, source, source);
      case CLUSTER -> volume(member, source, VolumeSource.of(source).name());
      case TMPFS -> source.isEmpty() ? Optional.empty() : Optional.of("give a tmpfs the source " + source);
      case NPIPE, UNRECOGNIZED -> Optional.of("mount " + source + " of the machine");
    };
  }

  /** Only the exact path: below it, a task could plant a symlink that the Engine would follow. */
  private static Optional<String> bind(Member member, String source) {
    String path = withoutLastSlash(source);
    if (path.endsWith("/docker.sock")) {
      return Optional.of("mount " + source + " of the machine: it gives the rights of an admin");
    }
    boolean isAllowed = member.allow().getMountsList().stream().map(MemberData::withoutLastSlash).anyMatch(path::equals);
    return isAllowed && !source.contains("{{") ? Optional.empty() : Optional.of("mount " + source + " of the machine");
  }

  private static String withoutLastSlash(String path) {
    return path.length() > 1 && path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
  }

  /** @param name of the volume or its group */
  private static Optional<String> volume(Member member, String source, String name) {
    if (member.expanded(name).contains("{{")) {
      return Optional.of("use the volume " + source + ": only the names and ids of service, task and node and the slot may be"
          + " filled in");
    }
    return isOwnVolume(member, name) || !source.contains("{{") && member.allow().getVolumesList().contains(source)
        ? Optional.empty() : Optional.of("use the volume " + source + ": " + member.namePrefixHint());
  }

  static boolean isOwnVolume(Member member, String name) {
    String expanded = member.expanded(name);
    return VOLUME_NAME.matcher(expanded).matches() && member.ownsName(expanded);
  }

  static Optional<String> propagation(Member member, Mount.BindOptions options) {
    return switch (options.getPropagation()) {
      case RPRIVATE, PRIVATE, RSLAVE, SLAVE -> Optional.empty();
      case RSHARED, SHARED, UNRECOGNIZED -> Optional.of("use shared propagation: mounts of the task would reach the machine");
    };
  }

  static Optional<String> subpath(Member member, Mount.VolumeOptions options) {
    String path = options.getSubpath();
    return path.startsWith("/") || ("/" + path + "/").contains("/../")
        ? Optional.of("use the subpath " + path + ": it points outside the volume") : Optional.empty();
  }

  static Optional<String> tmpfs(Member member, Mount.TmpfsOptions options) {
    return TMPFS_OPTIONS.matcher(options.getOptions()).matches() ? Optional.empty()
        : Optional.of("set the tmpfs options " + options.getOptions() + ", only " + TmpfsOption.KNOWN);
  }

  /** Checks by id, which is what nodes get. The error shows the name that the member wrote. */
  static Optional<String> secret(Member member, SecretReference reference) {
    return mayUseSecret(member, reference.getSecretId()) ? Optional.empty()
        : Optional.of("use the secret " + reference.getSecretName() + NOT_ITS_OWN);
  }

  /** The stored spec has the id even if the member wrote a name, so the error shows neither. */
  static Optional<String> volumeSecret(Member member, VolumeSecret secret) {
    return mayUseSecret(member, secret.getSecret()) ? Optional.empty()
        : Optional.of("use the secret for the key " + secret.getKey() + NOT_ITS_OWN);
  }

  /** A missing secret of the team itself is reported by the general validation. */
  static Optional<String> secretNamed(Member member, String name) {
    return member.objects().secretNamed(name).map(secret -> mayUseSecret(member, secret.getId()))
        .orElseGet(() -> member.ownsName(name)) ? Optional.empty() : Optional.of("use the secret " + name + NOT_ITS_OWN);
  }

  private static boolean mayUseSecret(Member member, String id) {
    return member.objects().secret(id)
        .filter(secret -> mayUse(member, secret.getSpec().getAnnotations(), member.allow().getSecretsList())).isPresent();
  }

  static Optional<String> config(Member member, ConfigReference reference) {
    return member.objects().config(reference.getConfigId())
        .filter(config -> mayUse(member, config.getSpec().getAnnotations(), member.allow().getConfigsList())).isPresent()
        ? Optional.empty() : Optional.of("use the config " + reference.getConfigName() + NOT_ITS_OWN);
  }

  private static boolean mayUse(Member member, Annotations object, List<String> allowed) {
    return member.owns(object) || Member.containsName(allowed, object.getName());
  }

  /** Tasks that request a group get any volume in it. */
  static Optional<String> group(Member member, VolumeSpec spec) {
    return spec.getGroup().isEmpty() || member.ownsName(spec.getGroup()) ? Optional.empty()
        : Optional.of("add a volume to the group " + spec.getGroup() + ": " + member.namePrefixHint());
  }

  static Optional<String> fileSystem(Member member, VolumeAccessMode.MountVolume mount) {
    return FILE_SYSTEMS.contains(mount.getFsType()) ? Optional.empty()
        : Optional.of("use the file system " + mount.getFsType() + ", only ext3, ext4, xfs or btrfs");
  }
}
