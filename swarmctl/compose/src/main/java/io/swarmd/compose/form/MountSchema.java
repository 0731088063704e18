package io.swarmd.compose.form;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Scalar;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** A mount: {@code [SOURCE:]TARGET[:OPTIONS]}, or an object. */
final class MountSchema {

  private static final List<String> PROPAGATIONS = List.of("rprivate", "private", "rshared", "shared", "rslave", "slave");
  private static final String EXAMPLE = ": write it as \"data:/var/lib/data\"";

  private MountSchema() {}

  static Schema schema() {
    return ListSchema.of(new ObjectSchema()
        .with("type", ScalarSchema.oneOf("bind", "volume", "tmpfs", "cluster", "npipe", "image"))
        .with("source", ScalarSchema.TEXT)
        .with("target", ScalarSchema.TEXT)
        .with("read_only", ScalarSchema.FLAG)
        .with("consistency", ScalarSchema.TEXT)
        .with("bind", new ObjectSchema()
            .with("selinux", ScalarSchema.oneOf("z", "Z"))
            .with("propagation", ScalarSchema.TEXT)
            .with("create_host_path", ScalarSchema.BOOLEAN)
            .with("recursive", ScalarSchema.oneOf("enabled", "disabled", "writable", "readonly")))
        .with("volume", new ObjectSchema()
            .with("labels", MapSchema.of(ScalarSchema.ANY).orListWithEquals())
            .with("nocopy", ScalarSchema.FLAG)
            .with("subpath", ScalarSchema.TEXT))
        .with("tmpfs", new ObjectSchema()
            .with("size", ScalarSchema.SIZE)
            .with("mode", ScalarSchema.INTEGER)
            .rule(MountSchema::checkSize))
        .with("image", new ObjectSchema().with("subpath", ScalarSchema.TEXT))
        .orShort(MountSchema::read)
        .required("type", "type: volume")
        .required("target", "target: /data")
        .rule(MountSchema::check)).uniqueBy(MountSchema::target);
  }

  private static String target(Value mount) {
    return mount instanceof Fields fields && fields.get("target") instanceof Scalar(String target, Place _) ? clean(target) : "";
  }

  /** Removes trailing and duplicate slashes, and dot segments. */
  static String clean(String path) {
    List<String> names = new ArrayList<>();
    for (String name : path.split("/")) {
      if (name.equals("..")) {
        if (!names.isEmpty()) {
          names.removeLast();
        }
      } else if (!name.isEmpty() && !name.equals(".")) {
        names.add(name);
      }
    }
    return (path.startsWith("/") ? "/" : "") + String.join("/", names);
  }

  private static Fields checkSize(Fields tmpfs, Attribute at) {
    if (tmpfs.get("size") instanceof Scalar(ByteSize size, Place place) && size.bytes() < 0) {
      at.child("size").error(place, "must not be negative: write it as 64m");
    }
    return tmpfs;
  }

  private static Fields check(Fields mount, Attribute at) {
    Fields checked = mount.get("target") instanceof Scalar(String target, Place place)
        ? mount.with("target", Value.text(clean(target), place)) : mount;
    if (!"bind".equals(ServiceSchema.member(mount, "type", ""))) {
      return checked;
    }
    if (mount.get("source") == null) {
      at.error(mount.place(), "lacks source: write the directory or file to bind, as source: ./data");
    }
    return mount.get("bind") instanceof Fields bind && bind.get("create_host_path") == null
        ? checked.with("bind", bind.with("create_host_path", new Scalar(true, bind.place()))) : checked;
  }

  private static Value read(Scalar written, Attribute at) {
    if (!(written.content() instanceof String text)) {
      at.error(written.place(), "must be a string" + EXAMPLE);
      return null;
    }
    List<String> parts = parts(text);
    if (parts.contains("") || parts.size() > 3) {
      at.error(written.place(), parts.contains("") ? "has nothing between colons" + EXAMPLE : "has too many colons" + EXAMPLE);
      return null;
    }
    if (parts.stream().anyMatch(MountSchema::isOnDrive)) {
      at.warn(written.place(), "has a Windows drive in \"" + text + "\": if a volume is meant, give it a longer name");
    }
    return mount(parts, written.place());
  }

  private static boolean isOnDrive(String path) {
    return path.length() > 1 && path.charAt(1) == ':' && Character.isLetter(path.charAt(0));
  }

  /** Splits at colons, except those of Windows drives. */
  private static List<String> parts(String text) {
    List<String> parts = new ArrayList<>();
    int start = 0;
    for (int colon = text.indexOf(':'); colon >= 0; colon = text.indexOf(':', colon + 1)) {
      if (colon - start != 1 || !Character.isLetter(text.charAt(start)) || text.length() < 3) {
        parts.add(text.substring(start, colon));
        start = colon + 1;
      }
    }
    parts.add(text.substring(start));
    return parts;
  }

  private static Value mount(List<String> parts, Place place) {
    SequencedMap<String, Value> mount = new LinkedHashMap<>();
    String source = parts.size() == 1 ? "" : parts.getFirst();
    boolean isBind = isPath(source);
    mount.put("type", Value.text(isBind ? "bind" : "volume", place));
    if (!source.isEmpty()) {
      mount.put("source", Value.text(source, place));
    }
    mount.put("target", Value.text(parts.get(parts.size() == 1 ? 0 : 1), place));
    SequencedMap<String, Value> bind = new LinkedHashMap<>();
    SequencedMap<String, Value> volume = new LinkedHashMap<>();
    for (String option : parts.size() < 3 ? new String[0] : parts.get(2).split(",")) {
      switch (option) {
        case "ro" -> mount.put("read_only", new Scalar(true, place));
        case "rw" -> mount.remove("read_only");
        case "nocopy" -> volume.put("nocopy", new Scalar(true, place));
        case "z", "Z" -> bind.put("selinux", Value.text(option, place));
        default -> {
          if (PROPAGATIONS.contains(option)) {
            bind.put("propagation", Value.text(option, place));
          }
        }
      }
    }
    if (isBind) {
      bind.put("create_host_path", new Scalar(true, place));
    }
    if (!bind.isEmpty()) {
      mount.put("bind", new Fields(bind, place));
    }
    if (!isBind || !volume.isEmpty()) {
      mount.put("volume", new Fields(volume, place));
    }
    return new Fields(mount, place);
  }

  private static boolean isPath(String source) {
    return !source.isEmpty() && ("./~".indexOf(source.charAt(0)) >= 0 || source.startsWith("\\\\") || isOnDrive(source));
  }
}
