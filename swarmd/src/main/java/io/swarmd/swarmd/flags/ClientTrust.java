package io.swarmd.swarmd.flags;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.CertificateChain;
import io.swarmd.identity.certificate.PrivateKeys;
import io.swarmd.model.certificate.CertificateText;
import io.swarmd.model.certificate.KeyText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** TLS for docker clients, which have certificates of their own and none from the cluster. */
public final class ClientTrust {

  private static final Logger log = LoggerFactory.getLogger(ClientTrust.class);
  private static final char[] NO_PASSWORD = new char[0];

  private ClientTrust() {}

  /** @throws InvalidOption when a file cannot be used; the message names it */
  public static SSLContext of(Path caFile, Path certificate, Path key) {
    List<X509Certificate> roots = certificates("--tlscacert", caFile);
    warnIfContainsKey("--tlscacert", caFile);
    return of(certificate, key, roots);
  }

  /** Only for the Docker API, which has the leader verify each certificate that {@link LoginTrust} accepts. */
  static SSLContext withLogins(Path caFile, Path certificate, Path key) {
    List<X509Certificate> roots = certificates("--tlscacert", caFile);
    warnIfContainsKey("--tlscacert", caFile);
    return of(certificate, key, roots, LoginTrust::new);
  }

  /**
   * For browsers: users who may view the swarm, and users who may change it.
   *
   * @throws InvalidOption also if one CA signs for both, because then everybody could change it
   */
  static SSLContext ofViewers(Path viewerCa, Optional<Path> adminCa, Path certificate, Path key) {
    List<X509Certificate> roots = new ArrayList<>(certificates("--web-tlscacert", viewerCa));
    warnIfContainsKey("--web-tlscacert", viewerCa);
    for (X509Certificate ruler : adminCa.map(file -> certificates("--tlscacert", file)).orElse(List.of())) {
      if (roots.stream().anyMatch(root -> root.getPublicKey().equals(ruler.getPublicKey()))) {
        throw new InvalidOption("--web-tlscacert: " + viewerCa + " contains a CA of --tlscacert, whose certificates grant access "
            + "to the Docker API: sign viewer certificates with another CA");
      }
      roots.add(ruler);
    }
    return of(certificate, key, roots);
  }

  /** Whether one of these CAs signed the client's certificate. */
  static Predicate<X509Certificate[]> signedBy(Path caFile) {
    List<X509Certificate> roots = certificates("--tlscacert", caFile);
    return shown -> {
      try {
        for (TrustManager trust : trust(roots)) {
          ((X509TrustManager) trust).checkClientTrusted(shown, shown[0].getPublicKey().getAlgorithm());
        }
        return true;
      } catch (GeneralSecurityException | IOException another) {
        return false;
      }
    };
  }

  /** For clients without certificates. */
  static SSLContext withoutClientAuth(Path certificate, Path key) {
    return of(certificate, key, List.of());
  }

  private static SSLContext of(Path certificate, Path key, List<X509Certificate> roots) {
    return of(certificate, key, roots, UnaryOperator.identity());
  }

  private static SSLContext of(Path certificate, Path key, List<X509Certificate> roots,
      UnaryOperator<X509TrustManager> trustWrapper) {
    List<X509Certificate> own = certificates("--tlscert", certificate);
    PrivateKey secret = privateKey(key);
    SecretFile.warn("--tlskey", key);
    if (!PrivateKeys.matches(secret, own.getFirst().getPublicKey())) {
      throw new InvalidOption("--tlskey: " + key + " is not the key of the certificate in " + certificate);
    }
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(identity(own, secret),
          roots.isEmpty() ? new TrustManager[0] : new TrustManager[] {trustWrapper.apply((X509TrustManager) trust(roots)[0])},
          null);
      return context;
    } catch (GeneralSecurityException | IOException unusable) {
      throw new InvalidOption("--tlscert, --tlskey, --tlscacert: " + unusable.getMessage());
    }
  }

  private static KeyManager[] identity(List<X509Certificate> chain, PrivateKey key)
      throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    store.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, NO_PASSWORD);
    return keys.getKeyManagers();
  }

  private static TrustManager[] trust(List<X509Certificate> roots) throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    for (int number = 0; number < roots.size(); number++) {
      store.setCertificateEntry("root" + number, roots.get(number));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    return trust.getTrustManagers();
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, NO_PASSWORD);
    return store;
  }

  private static List<X509Certificate> certificates(String flag, Path file) {
    byte[] text = read(flag, file);
    try {
      List<X509Certificate> certificates = CertificateChain.parse(text);
      if (!certificates.isEmpty()) {
        return certificates;
      }
    } catch (IdentityException malformed) {
      // Reported below, as for a file with other content.
    }
    throw new InvalidOption(flag + ": " + file + " holds no certificate in PEM form");
  }

  /** Only the certificates in the file are used and none of it is sent to others; but whoever has the file may still share it. */
  private static void warnIfContainsKey(String flag, Path file) {
    if (CertificateText.containsKey(read(flag, file))) {
      log.warn("{}: {} also contains a private key: keep it in a separate file, as clients need only the certificates",
          flag, file);
    }
  }

  private static PrivateKey privateKey(Path file) {
    try {
      return PrivateKeys.parse(KeyText.require(read("--tlskey", file)));
    } catch (IllegalArgumentException unusable) {
      throw new InvalidOption("--tlskey: " + file + " " + unusable.getMessage());
    } catch (IdentityException unknown) {
      throw new InvalidOption("--tlskey: the key in " + file + " is neither an RSA nor an EC key");
    }
  }

  private static byte[] read(String flag, Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (NoSuchFileException missing) {
      throw new InvalidOption(flag + ": there is no file " + file);
    } catch (IOException unreadable) {
      throw new InvalidOption(flag + ": " + file + " cannot be read: " + unreadable.getMessage());
    }
  }
}
