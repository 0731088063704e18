package io.swarmd.backups.manifest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.api.v1.CapturedRevision;
import io.swarmd.api.v1.StackManifest;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.DataLengthException;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.modes.GCMSIVBlockCipher;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * Encrypts a stack's manifests with a key derived from the swarm's restore key (docs/reference/volume-backups.md, "Manifests").
 * Equal manifests give equal bytes, which a repository stores once. Pure.
 */
public final class ManifestKey {

  private static final String MAC = "HmacSHA256";
  private static final int TAG_BITS = 128;
  private static final int DIGEST_BYTES = 16;
  /** AES-GCM-SIV stays safe when a nonce is repeated. */
  private static final byte[] NONCE = new byte[12];

  private final byte[] restoreKey;
  private final String stack;

  private ManifestKey(byte[] restoreKey, String stack) {
    this.restoreKey = restoreKey;
    this.stack = stack;
  }

  /** Empty if the swarm has no restore key yet. */
  public static Optional<ManifestKey> of(String stack, StoreView view) {
    String key = SwarmBackupRecord.key(view.get(Table.SECRET, SwarmBackupRecord.KEY_ID));
    return key.isEmpty() ? Optional.empty() : Optional.of(new ManifestKey(UnlockKey.parse(key).bytes(), stack));
  }

  public ByteString encrypt(StackManifest manifest) {
    try {
      return ByteString.copyFrom(cipher(true, bytes(manifest)));
    } catch (InvalidCipherTextException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Empty if it is of another swarm or stack, or was changed. */
  public Optional<StackManifest> decrypt(ByteString encrypted) {
    try {
      return Optional.of(StackManifest.parseFrom(cipher(false, encrypted.toByteArray())));
    } catch (InvalidCipherTextException | InvalidProtocolBufferException | DataLengthException foreign) {
      return Optional.empty();
    }
  }

  /** Its digests are keyed, as they appear in tags, where a short password could otherwise be guessed from them. */
  public CapturedRevision.Builder identify(StackManifest manifest) {
    return CapturedRevision.newBuilder().setDigest(digest(Manifests.version(manifest))).setChecksum(digest(manifest));
  }

  private String digest(StackManifest manifest) {
    return HexFormat.of().formatHex(mac(derived("digest"), bytes(manifest)), 0, DIGEST_BYTES);
  }

  private byte[] cipher(boolean encrypts, byte[] input) throws InvalidCipherTextException {
    GCMSIVBlockCipher cipher = new GCMSIVBlockCipher();
    cipher.init(encrypts, new AEADParameters(new KeyParameter(derived("encryption")), TAG_BITS, NONCE));
    byte[] output = new byte[cipher.getOutputSize(input.length)];
    cipher.processBytes(input, 0, input.length, output, 0);
    cipher.doFinal(output, 0);
    return output;
  }

  private byte[] derived(String purpose) {
    return mac(restoreKey, ("swarmd manifest " + purpose + " " + stack).getBytes(UTF_8));
  }

  private static byte[] mac(byte[] key, byte[] message) {
    try {
      Mac mac = Mac.getInstance(MAC);
      mac.init(new SecretKeySpec(key, MAC));
      return mac.doFinal(message);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** With its maps in order. */
  private static byte[] bytes(StackManifest manifest) {
    byte[] bytes = new byte[manifest.getSerializedSize()];
    CodedOutputStream output = CodedOutputStream.newInstance(bytes);
    output.useDeterministicSerialization();
    try {
      manifest.writeTo(output);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return bytes;
  }
}
