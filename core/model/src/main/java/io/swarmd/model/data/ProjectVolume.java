package io.swarmd.model.data;

import io.swarmd.model.digest.Sha256;
import java.util.ArrayList;
import java.util.List;

/** Names the volume that a writable directory of a project becomes when it is not used in place. Pure. */
public final class ProjectVolume {

  private ProjectVolume() {}

  /**
   * Two directories, or a directory and a declared volume, must never share a name. Users' data is found by it.
   *
   * @param path below the project's directory
   */
  public static String name(String stack, String path) {
    String plain = path.replaceAll("[^a-zA-Z0-9_.-]", "-");
    return stack + "_" + plain + (plain.isEmpty() ? "" : "-") + Sha256.hex(path).substring(0, 6);
  }

  /** The names that an absolute path may have, as any directory above it may be the project's. */
  public static List<String> candidates(String stack, String absolutePath) {
    List<String> names = new ArrayList<>();
    for (int slash = absolutePath.indexOf('/'); slash >= 0; slash = absolutePath.indexOf('/', slash + 1)) {
      names.add(name(stack, absolutePath.substring(slash + 1)));
    }
    return names;
  }
}
