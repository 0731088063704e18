package io.swarmd.agent.exec;

import io.swarmd.model.container.NodeDevices;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the device files of this machine (docs/reference/dispatch/agent.md, 5.10). */
public final class DeviceFiles {

  public static final Path DEV = Path.of("/dev");
  /** Enough for {@code /dev/bus/usb/001/002}. A deeper directory is listed as one file. */
  private static final int MAX_DEPTH = 4;
  private static final Pattern NVIDIA_NUMBER = Pattern.compile("Device Minor:\\s*([0-9]+)");

  private DeviceFiles() {}

  /** The files in a directory and below it, named as if the directory was {@code /dev}. Links are not followed. */
  public static List<String> in(Path directory) {
    List<String> found = new ArrayList<>();
    add(directory.toFile(), "/dev", 0, found);
    return found.stream().sorted().toList();
  }

  private static void add(File file, String name, int depth, List<String> found) {
    String[] inside = depth < MAX_DEPTH && Files.isDirectory(file.toPath(), LinkOption.NOFOLLOW_LINKS) ? file.list() : null;
    if (inside == null) {
      found.add(name);
      return;
    }
    for (String child : inside) {
      if (NodeDevices.isListed(name + "/" + child)) {
        add(new File(file, child), name + "/" + child, depth + 1, found);
      }
    }
  }

  /**
   * The files without the render nodes of other vendors than AMD, such as a processor's graphics.
   *
   * @param root of the file system with {@code /sys}
   */
  public static List<String> withoutOtherGraphics(List<String> files, Path root) {
    return files.stream().filter(file -> !file.startsWith("/dev/dri/renderD")
        || text(root.resolve("sys/class/drm/" + Path.of(file).getFileName() + "/device/vendor")).matches("(0x1002)?\\s*"))
        .toList();
  }

  /** The files that NVIDIA's GPUs get when they are first used. After a boot, its driver knows them before that. */
  public static List<String> ofNvidiaDriver(Path root) {
    return Stream.ofNullable(root.resolve("proc/driver/nvidia/gpus").toFile().listFiles()).flatMap(Stream::of)
        .flatMap(gpu -> NVIDIA_NUMBER.matcher(text(gpu.toPath().resolve("information"))).results())
        .map(number -> "/dev/nvidia" + number.group(1)).sorted().toList();
  }

  /** Empty if it cannot be read. */
  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException unknown) {
      return "";
    }
  }

  /** Whether {@code /dev} is the host's. A container has its own, which does not show the devices of an Engine outside it. */
  public static boolean isHostDev() {
    try {
      return Files.getFileStore(DEV).type().equals("devtmpfs");
    } catch (IOException unknown) {
      return false;
    }
  }
}
