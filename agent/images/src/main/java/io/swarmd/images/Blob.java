package io.swarmd.images;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Describes a blob that a manifest refers to: a layer, the image config, or another manifest.
 *
 * @param digest such as {@code sha256:1b2c...}
 */
public record Blob(String mediaType, String digest, long size) {

  private static final Pattern DIGEST = Pattern.compile("sha256:[0-9a-f]{64}");
  private static final String ALGORITHM = "sha256:";

  /** @throws IllegalArgumentException if the digest or the size is invalid */
  public Blob {
    if (!isDigest(digest) || size < 0) {
      throw new IllegalArgumentException("invalid image blob: " + digest + " of " + size + " bytes");
    }
  }

  public static boolean isDigest(String text) {
    return DIGEST.matcher(text).matches();
  }

  /** Begins to calculate a digest; see {@link #digest(MessageDigest)}. */
  static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  static String digest(MessageDigest read) {
    return ALGORITHM + HexFormat.of().formatHex(read.digest());
  }

  static String digest(String text) {
    MessageDigest read = newDigest();
    read.update(text.getBytes(StandardCharsets.UTF_8));
    return digest(read);
  }

  /** The digest's hex part, for file names. */
  static String hex(String digest) {
    return digest.substring(ALGORITHM.length());
  }

  static String ofHex(String hex) {
    return ALGORITHM + hex;
  }
}
