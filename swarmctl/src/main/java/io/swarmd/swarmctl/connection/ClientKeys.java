package io.swarmd.swarmctl.connection;

import io.swarmd.model.certificate.KeyText;
import io.swarmd.model.certificate.PemPiece;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;

/** Generates and reads users' keys. The JDK lacks only two small DER structures for that, so swarmctl needs no library. */
public final class ClientKeys {

  private static final int BIT_STRING = 0x03;
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;
  private static final int ATTRIBUTES = 0xa0;
  private static final byte[] VERSION_0 = {2, 1, 0};
  private static final byte[] ECDSA_WITH_SHA256 = HexFormat.of().parseHex("300a06082a8648ce3d040302");

  /** Both as PEM. */
  public record NewKey(String key, String request) {}

  private ClientKeys() {}

  /** Generates a P-256 key, and a certificate request with an empty subject (RFC 2986). */
  public static NewKey create() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      KeyPair pair = generator.generateKeyPair();
      byte[] content = der(SEQUENCE, VERSION_0, der(SEQUENCE), pair.getPublic().getEncoded(), der(ATTRIBUTES));
      Signature signature = Signature.getInstance("SHA256withECDSA");
      signature.initSign(pair.getPrivate());
      signature.update(content);
      return new NewKey(pem("PRIVATE KEY", pair.getPrivate().getEncoded()),
          pem("CERTIFICATE REQUEST", der(SEQUENCE, content, ECDSA_WITH_SHA256, der(BIT_STRING, new byte[1], signature.sign()))));
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static String pem(String label, byte[] content) {
    return new String(new PemPiece.Block(label, Map.of(), content).encode(), StandardCharsets.US_ASCII);
  }

  /** Reads the PKCS#8, PKCS#1 or SEC1 key of a certificate. The last two become PKCS#8 with the algorithm of the public key. */
  static PrivateKey parse(byte[] pem, PublicKey certified) throws GeneralSecurityException {
    PemPiece.Block key = KeyText.find(pem).orElseThrow(() -> new InvalidKeySpecException("key.pem has no private key"));
    if (key.label().startsWith("ENCRYPTED") || key.headers().containsKey("Proc-Type")) {
      throw new InvalidKeySpecException("key.pem is encrypted: " + KeyText.REMEDY);
    }
    byte[] pkcs8 = key.label().equals("PRIVATE KEY") ? key.content()
        : der(SEQUENCE, VERSION_0, algorithm(certified.getEncoded()), der(OCTET_STRING, key.content()));
    return KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
  }

  /** Returns the first element of an encoded public key, which is shorter than 128 bytes. */
  private static byte[] algorithm(byte[] publicKey) {
    int start = 2 + (publicKey[1] < 0 ? publicKey[1] & 0x7f : 0);
    return Arrays.copyOfRange(publicKey, start, start + 2 + (publicKey[start + 1] & 0x7f));
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream element = new ByteArrayOutputStream();
    element.write(tag);
    if (length > 0xff) {
      element.write(0x82);
      element.write(length >> 8);
    } else if (length > 0x7f) {
      element.write(0x81);
    }
    element.write(length);
    Arrays.stream(parts).forEach(element::writeBytes);
    return element.toByteArray();
  }
}
