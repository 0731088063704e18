package io.swarmd.gossip.wire;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.GossipKeys;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts and decrypts messages (docs/reference/gossip.md, 2.2).
 *
 * @param keys the first key encrypts
 * @param nonces a source of 12-byte nonces, which must not repeat
 */
public record Keyring(List<SecretKeySpec> keys, RandomGenerator nonces) {

  /** The length of a TCP message's header: its type, and the length of the rest. */
  public static final int STREAM_HEADER = 5;
  private static final byte VERSION = 1;
  private static final int NONCE = 12;
  private static final int TAG = 16;
  /** The bytes that encryption adds to a datagram. */
  static final int DATAGRAM_OVERHEAD = 1 + NONCE + TAG;

  public static Keyring of(GossipKeys keys, RandomGenerator nonces) {
    return new Keyring(keys.ring().stream().map(ByteString::toByteArray).map(key -> new SecretKeySpec(key, "AES")).toList(),
        nonces);
  }

  public boolean isEmpty() {
    return keys.isEmpty();
  }

  public byte[] sealDatagram(byte[] plain) {
    return seal(plain, new byte[0]);
  }

  /** Returns the header followed by the encrypted message. */
  public byte[] sealStream(byte[] plain) {
    byte[] header = ByteBuffer.allocate(STREAM_HEADER).put((byte) Type.ENCRYPTED).putInt(DATAGRAM_OVERHEAD + plain.length)
        .array();
    byte[] sealed = seal(plain, header);
    return ByteBuffer.allocate(header.length + sealed.length).put(header).put(sealed).array();
  }

  /** Returns empty when no key decrypts it. */
  public Optional<byte[]> openDatagram(byte[] sealed) throws Malformed {
    return open(sealed, new byte[0]);
  }

  /** Returns the length of the message after the header. */
  public static int streamLength(byte[] header) throws Malformed {
    ByteBuffer in = ByteBuffer.wrap(header);
    if (in.get() != Type.ENCRYPTED) {
      throw new Malformed("not encrypted");
    }
    int length = in.getInt();
    if (length < DATAGRAM_OVERHEAD || length > Envelopes.MAX_STREAM_BYTES) {
      throw new Malformed("too long or too short");
    }
    return length;
  }

  /** Returns empty when no key decrypts it. */
  public Optional<byte[]> openStream(byte[] header, byte[] sealed) throws Malformed {
    return open(sealed, header);
  }

  private byte[] seal(byte[] plain, byte[] header) {
    byte[] nonce = new byte[NONCE];
    nonces.nextBytes(nonce);
    byte[] sealed = new byte[DATAGRAM_OVERHEAD + plain.length];
    ByteBuffer.wrap(sealed).put(VERSION).put(nonce);
    try {
      cipher(Cipher.ENCRYPT_MODE, keys.getFirst(), nonce, header).doFinal(plain, 0, plain.length, sealed, 1 + NONCE);
      return sealed;
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private Optional<byte[]> open(byte[] sealed, byte[] header) throws Malformed {
    if (sealed.length < DATAGRAM_OVERHEAD || sealed[0] != VERSION) {
      throw new Malformed("not encrypted");
    }
    return keys.stream().flatMap(key -> open(key, sealed, header).stream()).findFirst();
  }

  /** Returns empty when this key does not decrypt it. */
  private static Optional<byte[]> open(SecretKeySpec key, byte[] sealed, byte[] header) {
    byte[] nonce = Arrays.copyOfRange(sealed, 1, 1 + NONCE);
    try {
      return Optional.of(cipher(Cipher.DECRYPT_MODE, key, nonce, header)
          .doFinal(sealed, 1 + NONCE, sealed.length - 1 - NONCE));
    } catch (AEADBadTagException otherKey) {
      return Optional.empty();
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static Cipher cipher(int mode, SecretKeySpec key, byte[] nonce, byte[] header) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(Byte.SIZE * TAG, nonce));
    cipher.updateAAD(header);
    return cipher;
  }
}
