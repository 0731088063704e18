package io.swarmd.model.data;

import io.swarmd.api.Driver;
import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.zip.CRC32;

/** Names the volumes that belong to one slot. Pure. */
public final class SlotVolumes {

  /** An Engine uses the name of a volume as that of a directory. */
  private static final int MAX_PART_LENGTH = 64;

  private SlotVolumes() {}

  public static boolean isAnonymous(Mount mount) {
    return mount.getType() == Mount.Type.VOLUME && mount.getSource().isEmpty();
  }

  /**
   * For a mount without a source in a sticky slot, such as {@code db.2.var-lib-data.5d41402a}. The hash distinguishes targets
   * that look alike here, and successive services with the same name. Users' data is found by these names: they must never
   * change.
   */
  public static String name(Task task, String target) {
    String path = plainPath(target);
    return String.join(".", part(task.getServiceAnnotations().getName()), Long.toUnsignedString(task.getSlot()), part(path),
        hash(task.getServiceId() + path));
  }

  /**
   * The source for a nameless volume of a stack's service, such as {@code shop_db.{{.Task.Slot}}.var-lib-data.5d41402a}. It
   * outlives the service, and must never change either.
   */
  public static String template(String serviceName, String target) {
    String path = plainPath(target);
    return String.join(".", serviceName, VolumeNames.SLOT_TEMPLATE, part(path), hash(path));
  }

  /** Removes repeated and trailing slashes. */
  public static String plainPath(String target) {
    return target.replaceAll("/+", "/").replaceAll("/$", "");
  }

  public static String hash(String text) {
    CRC32 sum = new CRC32();
    sum.update(text.getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().toHexDigits((int) sum.getValue());
  }

  private static String part(String text) {
    String plain = text.replaceAll("[^a-zA-Z0-9_]+", "-").replaceAll("^[-_]+", "");
    return plain.substring(0, Math.min(plain.length(), MAX_PART_LENGTH));
  }

  /** Whether a mount of a task, as its node gets it, is a volume on the node's own disk. */
  public static boolean moves(Mount mount) {
    Driver driver = mount.getVolumeOptions().getDriverConfig();
    return mount.getType() == Mount.Type.VOLUME && !mount.getSource().isEmpty()
        && (driver.getName().isEmpty() || driver.getName().equals("local")) && driver.getOptionsCount() == 0;
  }
}
