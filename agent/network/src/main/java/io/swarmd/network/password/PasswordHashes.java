package io.swarmd.network.password;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import org.apache.commons.codec.digest.Crypt;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.codec.digest.Md5Crypt;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/** Verifies the hashes that {@code htpasswd} writes. Pure, but may compute for a second. */
public final class PasswordHashes {

  /** As in htpasswd. The work of SHA-crypt grows with the square of the length. */
  private static final int MAX_PASSWORD_BYTES = 255;
  private static final String SHA1 = "{SHA}";

  private PasswordHashes() {}

  /** @param hash one that {@link io.swarmd.model.route.Passwords} accepts */
  public static boolean matches(String hash, byte[] password) {
    if (password.length > MAX_PASSWORD_BYTES) {
      return false;
    }
    if (hash.startsWith("$2")) {
      return OpenBSDBCrypt.checkPassword(hash, password);
    }
    // The library erases its argument.
    String computed = hashLike(hash, password.clone());
    return MessageDigest.isEqual(hash.getBytes(StandardCharsets.US_ASCII), computed.getBytes(StandardCharsets.US_ASCII));
  }

  private static String hashLike(String hash, byte[] password) {
    if (hash.startsWith(SHA1)) {
      return SHA1 + Base64.getEncoder().encodeToString(DigestUtils.sha1(password));
    }
    return hash.startsWith("$apr1$") ? Md5Crypt.apr1Crypt(password, hash) : Crypt.crypt(password, hash);
  }
}
