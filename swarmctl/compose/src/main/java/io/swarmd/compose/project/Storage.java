package io.swarmd.compose.project;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Files, directories and devices that a container sees. */
public record Storage(
    List<Mount> volumes,
    List<String> tmpfs,
    List<String> volumesFrom,
    List<FileMount> configs,
    List<FileMount> secrets,
    List<Device> devices,
    List<String> deviceCgroupRules,
    Map<String, String> storageOpt) {

  /**
   * @param type bind, volume, tmpfs, cluster, npipe or image
   * @param source the key of a volume in the project, or a path; absent for an anonymous volume
   */
  public record Mount(String type, Optional<String> source, String target, boolean readOnly, Optional<String> consistency,
      Optional<Bind> bind, Optional<VolumeOptions> volume, Optional<Tmpfs> tmpfs, Optional<String> imageSubpath) {

    static Mount read(Attributes mount) {
      return new Mount(mount.text("type").orElseThrow(), mount.text("source"), mount.text("target").orElseThrow(),
          mount.flag("read_only"), mount.text("consistency"),
          mount.object("bind", bind -> new Bind(bind.text("propagation"), bind.flag("create_host_path"), bind.text("recursive"),
              bind.text("selinux"))),
          mount.object("volume",
              volume -> new VolumeOptions(volume.map("labels"), volume.flag("nocopy"), volume.text("subpath"))),
          mount.object("tmpfs", tmpfs -> new Tmpfs(tmpfs.bytes("size"), tmpfs.number("mode").map(Long::intValue))),
          mount.nested("image").text("subpath"));
    }
  }

  /** @param selinux z or Z */
  public record Bind(Optional<String> propagation, boolean createHostPath, Optional<String> recursive,
      Optional<String> selinux) {}

  public record VolumeOptions(Map<String, String> labels, boolean nocopy, Optional<String> subpath) {}

  public record Tmpfs(Optional<Long> size, Optional<Integer> mode) {}

  /**
   * A config or a secret.
   *
   * @param source its key in the project
   * @param target a path; absent for the usual one: /NAME for a config, /run/secrets/NAME for a secret
   */
  public record FileMount(String source, Optional<String> target, Optional<String> uid, Optional<String> gid,
      Optional<Integer> mode) {

    static FileMount read(Attributes file) {
      String source = file.text("source").orElseThrow();
      return new FileMount(source, file.text("target").filter(target -> !target.equals("/run/secrets/" + source)),
          file.text("uid"), file.text("gid"), file.mode("mode"));
    }
  }

  public record Device(String source, String target, Optional<String> permissions) {}

  static Storage read(Attributes service) {
    return new Storage(
        service.objects("volumes", Mount::read),
        service.texts("tmpfs"),
        service.texts("volumes_from"),
        service.objects("configs", FileMount::read),
        service.objects("secrets", FileMount::read),
        service.objects("devices", device -> new Device(device.text("source").orElseThrow(), device.text("target").orElseThrow(),
            device.text("permissions"))),
        service.texts("device_cgroup_rules"),
        service.map("storage_opt"));
  }
}
