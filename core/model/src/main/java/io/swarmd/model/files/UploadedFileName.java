package io.swarmd.model.files;

import io.swarmd.api.Annotations;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.service.Stack;
import java.util.regex.Pattern;

/**
 * The names of the configs and secrets that a deploy creates from mounted files: {@code shop_mount.nginx.conf.1f0e3dad}. Pure.
 */
public final class UploadedFileName {

  private static final String MARK = "_mount.";
  private static final int MAX_LENGTH = 64;
  private static final int HASH_LENGTH = 8;
  private static final Pattern REST = Pattern.compile("(.*\\.)?[0-9a-f]{" + HASH_LENGTH + "}");

  private UploadedFileName() {}

  public static String prefix(String stack) {
    return stack + MARK;
  }

  /**
   * Returns the name for a file. It does not depend on the content, which a secret must not give away.
   *
   * @param path below the project's directory
   * @param fillsVolume whether its files are sent into a writable directory, and not mounted
   */
  public static String of(String stack, String path, boolean fillsVolume) {
    String readable = path.replaceAll("[^a-zA-Z0-9_.-]", "-");
    int room = Math.max(0, MAX_LENGTH - prefix(stack).length() - HASH_LENGTH - 1);
    String end = readable.substring(Math.max(0, readable.length() - room));
    return prefix(stack) + (end.isEmpty() ? "" : end + ".") + Sha256.hex((fillsVolume ? "/" : "") + path)
        .substring(0, HASH_LENGTH);
  }

  public static boolean isUploadedFile(Annotations object) {
    String prefix = prefix(Stack.of(object));
    return object.getName().startsWith(prefix) && REST.matcher(object.getName().substring(prefix.length())).matches();
  }
}
