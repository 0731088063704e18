package io.swarmd.identity.boringssl;

import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Optional;
import org.conscrypt.Conscrypt;

/** Switches this process to BoringSSL, if the machine supports it. */
public final class BoringSsl {

  private static volatile Optional<Provider> tls = Optional.empty();

  private BoringSsl() {}

  /**
   * Makes all new TLS contexts and signatures use BoringSSL. Only for standalone programs, because it changes the order of Java's
   * security providers. If it does not support the machine, the JDK's implementation stays in use.
   */
  public static synchronized void use() {
    if (tls.isEmpty() && Conscrypt.isAvailable()) {
      Security.insertProviderAt(new Signatures(), 1);
      tls = Optional.of(Conscrypt.newProviderBuilder().provideTrustManager(false).build());
    }
  }

  /** The provider for TLS contexts, when it is in use. */
  public static Optional<Provider> tls() {
    return tls;
  }

  /**
   * The part of Conscrypt that certificates need. Certificate parsing, digests and ciphers stay with the JDK, which is equally
   * good at them.
   */
  private static final class Signatures extends Provider {

    private static final long serialVersionUID = 1;
    private static final String CONSCRYPT = "org.conscrypt.OpenSSL";

    Signatures() {
      super("BoringSSL", "1", "signatures and keys of certificates");
      for (String bits : List.of("256", "384", "512")) {
        put("Signature.SHA" + bits + "withECDSA", CONSCRYPT + "Signature$SHA" + bits + "ECDSA");
        put("Signature.SHA" + bits + "withRSA", CONSCRYPT + "Signature$SHA" + bits + "RSA");
      }
      put("Signature.NONEwithECDSA", CONSCRYPT + "SignatureRawECDSA");
      put("KeyPairGenerator.EC", CONSCRYPT + "ECKeyPairGenerator");
    }
  }
}
