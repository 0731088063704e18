package io.swarmd.identity.lock;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.api.MaybeEncryptedRecord;
import io.swarmd.api.MaybeEncryptedRecord.Algorithm;
import io.swarmd.identity.IdentityException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;

/**
 * A secret in a header of the key file: base64 of a record that is unencrypted on an unlocked manager and encrypted with the
 * unlock key on a locked one (identity sheet, 11). Pure, except for the nonces.
 */
public final class LockedRecord {

  private static final SecureRandom random = new SecureRandom();

  private LockedRecord() {}

  /** The header's value. */
  public static String write(byte[] secret, Optional<UnlockKey> lock) {
    MaybeEncryptedRecord record = lock.map(key -> sealed(secret, key))
        .orElseGet(() -> MaybeEncryptedRecord.newBuilder().setData(ByteString.copyFrom(secret)).build());
    return Base64.getEncoder().encodeToString(record.toByteArray());
  }

  private static MaybeEncryptedRecord sealed(byte[] secret, UnlockKey lock) {
    byte[] nonce = new byte[Secretbox.NONCE_BYTES];
    random.nextBytes(nonce);
    return MaybeEncryptedRecord.newBuilder().setAlgorithm(Algorithm.SECRETBOX_SALSA20_POLY1305)
        .setData(ByteString.copyFrom(Secretbox.seal(secret, nonce, lock.bytes())))
        .setNonce(ByteString.copyFrom(nonce)).build();
  }

  /**
   * Returns the secret. Accepts an unencrypted record even if a key is given, because some may remain while a manager is being
   * locked.
   *
   * @throws LockedException when the key is missing or wrong
   * @throws IdentityException when it is not a valid record
   */
  public static byte[] read(String header, Optional<UnlockKey> lock) {
    return open(parse(header), lock);
  }

  /** As above, for a record stored elsewhere. */
  public static byte[] open(MaybeEncryptedRecord record, Optional<UnlockKey> lock) {
    byte[] data = record.getData().toByteArray();
    return switch (record.getAlgorithm()) {
      case NONE -> data;
      case SECRETBOX_SALSA20_POLY1305 -> lock
          .flatMap(key -> Secretbox.open(data, record.getNonce().toByteArray(), key.bytes()))
          .orElseThrow(LockedException::new);
      case FERNET_AES_128_CBC -> lock.flatMap(key -> Fernet.open(data, key.bytes()))
          .orElseThrow(LockedException::new);
      case UNRECOGNIZED -> throw malformed(null);
    };
  }

  private static MaybeEncryptedRecord parse(String header) {
    try {
      return MaybeEncryptedRecord.parseFrom(Base64.getDecoder().decode(header));
    } catch (IllegalArgumentException | InvalidProtocolBufferException notARecord) {
      throw malformed(notARecord);
    }
  }

  private static IdentityException malformed(Exception cause) {
    return new IdentityException("malformed data key", cause);
  }

  /** NaCl's secretbox: XSalsa20 and Poly1305 with the tag in front of the ciphertext. Pure. */
  static final class Secretbox {

    static final int NONCE_BYTES = 24;
    private static final int TAG_BYTES = 16;
    private static final int ONE_TIME_KEY_BYTES = 32;

    private Secretbox() {}

    static byte[] seal(byte[] plain, byte[] nonce, byte[] key) {
      XSalsa20Engine stream = stream(nonce, key);
      byte[] oneTimeKey = oneTimeKey(stream);
      byte[] sealed = new byte[TAG_BYTES + plain.length];
      stream.processBytes(plain, 0, plain.length, sealed, TAG_BYTES);
      System.arraycopy(tag(oneTimeKey, sealed), 0, sealed, 0, TAG_BYTES);
      return sealed;
    }

    /** Returns the message; empty when the nonce or key does not match, or the bytes were changed. */
    static Optional<byte[]> open(byte[] sealed, byte[] nonce, byte[] key) {
      if (sealed.length < TAG_BYTES || nonce.length != NONCE_BYTES) {
        return Optional.empty();
      }
      XSalsa20Engine stream = stream(nonce, key);
      byte[] expected = tag(oneTimeKey(stream), sealed);
      if (!MessageDigest.isEqual(expected, Arrays.copyOf(sealed, TAG_BYTES))) {
        return Optional.empty();
      }
      byte[] plain = new byte[sealed.length - TAG_BYTES];
      stream.processBytes(sealed, TAG_BYTES, plain.length, plain, 0);
      return Optional.of(plain);
    }

    private static XSalsa20Engine stream(byte[] nonce, byte[] key) {
      XSalsa20Engine stream = new XSalsa20Engine();
      stream.init(true, new ParametersWithIV(new KeyParameter(key), nonce));
      return stream;
    }

    /** The first bytes of the key stream authenticate the message; the following ones encrypt it. */
    private static byte[] oneTimeKey(XSalsa20Engine stream) {
      byte[] key = new byte[ONE_TIME_KEY_BYTES];
      stream.processBytes(key, 0, key.length, key, 0);
      return key;
    }

    private static byte[] tag(byte[] oneTimeKey, byte[] sealed) {
      Poly1305 mac = new Poly1305();
      mac.init(new KeyParameter(oneTimeKey));
      mac.update(sealed, TAG_BYTES, sealed.length - TAG_BYTES);
      byte[] tag = new byte[TAG_BYTES];
      mac.doFinal(tag, 0);
      return tag;
    }
  }

  /** Decrypts Fernet tokens, which managers in FIPS mode use for their keys; ignores their age. Pure. */
  private static final class Fernet {

    private static final byte VERSION = (byte) 0x80;
    private static final int IV_AT = 1 + 8;
    private static final int TEXT_AT = IV_AT + 16;
    private static final int TAG_BYTES = 32;
    private static final int HALF_KEY = 16;

    private Fernet() {}

    /** Returns the content; empty when it is not a token of this key. */
    static Optional<byte[]> open(byte[] text, byte[] key) {
      try {
        byte[] token = Base64.getUrlDecoder().decode(new String(text, StandardCharsets.US_ASCII));
        return token.length < TEXT_AT + TAG_BYTES || token[0] != VERSION ? Optional.empty() : open(token, key, mac(key));
      } catch (IllegalArgumentException | GeneralSecurityException notOurs) {
        return Optional.empty();
      }
    }

    private static Optional<byte[]> open(byte[] token, byte[] key, Mac mac) throws GeneralSecurityException {
      int tagAt = token.length - TAG_BYTES;
      mac.update(token, 0, tagAt);
      if (!MessageDigest.isEqual(mac.doFinal(), Arrays.copyOfRange(token, tagAt, token.length))) {
        return Optional.empty();
      }
      Cipher cipher = Cipher.getInstance("AES/CBC/PKCS5Padding");
      cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, HALF_KEY, HALF_KEY, "AES"),
          new IvParameterSpec(token, IV_AT, TEXT_AT - IV_AT));
      return Optional.of(cipher.doFinal(token, TEXT_AT, tagAt - TEXT_AT));
    }

    private static Mac mac(byte[] key) throws GeneralSecurityException {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, 0, HALF_KEY, "HmacSHA256"));
      return mac;
    }
  }
}
