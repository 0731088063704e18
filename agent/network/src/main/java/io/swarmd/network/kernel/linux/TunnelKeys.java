package io.swarmd.network.kernel.linux;

import com.google.protobuf.ByteString;
import io.swarmd.network.tunnel.PublicKey;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.SecureRandom;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;
import javax.crypto.KeyAgreement;

/** The private keys of WireGuard interfaces, which are X25519 keys. */
final class TunnelKeys {

  private static final String ALGORITHM = NamedParameterSpec.X25519.getName();
  private static final BigInteger BASE_POINT = BigInteger.valueOf(9);

  private TunnelKeys() {}

  /** Any 32 bytes are a private key. */
  static byte[] newPrivateKey() {
    byte[] key = new byte[PublicKey.LENGTH];
    new SecureRandom().nextBytes(key);
    return key;
  }

  /** Java computes public keys only together with new private ones. A key agreement with the base point does the same. */
  static PublicKey publicKey(byte[] privateKey) {
    try {
      KeyFactory keys = KeyFactory.getInstance(ALGORITHM);
      KeyAgreement agreement = KeyAgreement.getInstance(ALGORITHM);
      agreement.init(keys.generatePrivate(new XECPrivateKeySpec(NamedParameterSpec.X25519, privateKey)));
      agreement.doPhase(keys.generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, BASE_POINT)), true);
      return new PublicKey(ByteString.copyFrom(agreement.generateSecret()));
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
