package io.swarmd.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The CAs that servers outside the swarm are checked against. The launchers switch Java's own list off, because loading it slows
 * every start. It would also be a copy from the day of the build, without a company's CA.
 */
public final class TrustedAuthorities {

  /** Of Debian, Fedora, SUSE and Alpine. */
  private static final List<String> BUNDLES = List.of("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
      "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem");
  private static final Pattern BLOCK = Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");

  private TrustedAuthorities() {}

  /** @param pem empty for the system CAs */
  public static TrustManager[] of(String pem) throws GeneralSecurityException, IOException {
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(pem.isEmpty() ? systemStore().orElse(null) : store(parse(pem)));
    return new TrustManager[] {new AlternativeNameCheck((X509ExtendedTrustManager) factory.getTrustManagers()[0])};
  }

  /** Empty if the user has configured a Java trust store, which then applies. */
  private static Optional<KeyStore> systemStore() throws GeneralSecurityException, IOException {
    if (!System.getProperty("javax.net.ssl.trustStore", "NONE").equals("NONE")) {
      return Optional.empty();
    }
    Optional<Path> chosen = Optional.ofNullable(System.getenv("SSL_CERT_FILE")).filter(name -> !name.isEmpty()).map(Path::of);
    if (chosen.isPresent()) {
      return Optional.of(store(read(chosen.get())));
    }
    Optional<Path> bundle = BUNDLES.stream().map(Path::of).filter(Files::isReadable).findFirst();
    // Windows downloads public roots only when its own programs need them, so its store cannot replace Java's list.
    List<Certificate> all = new ArrayList<>(bundle.isPresent() ? read(bundle.get()) : SystemKeyStores.authoritiesIn(
        KeyStore.getInstance(Path.of(System.getProperty("java.home"), "lib/security/cacerts").toFile(), (char[]) null)));
    all.addAll(SystemKeyStores.authorities(System.getProperty("os.name")));
    return Optional.of(store(all));
  }

  private static List<Certificate> read(Path bundle) throws CertificateException, IOException {
    if (!Files.isReadable(bundle)) {
      throw new CertificateException("SSL_CERT_FILE names " + bundle + ", which cannot be read");
    }
    List<Certificate> readable = new ArrayList<>();
    for (Matcher block = BLOCK.matcher(Files.readString(bundle, StandardCharsets.ISO_8859_1)); block.find(); ) {
      parseOrSkip(block.group()).forEach(readable::add);
    }
    if (readable.isEmpty()) {
      throw new CertificateException(bundle + " holds no certificate in PEM form");
    }
    return readable;
  }

  /** One unparsable certificate must not discard the others. */
  private static Stream<? extends Certificate> parseOrSkip(String pem) {
    try {
      return parse(pem).stream();
    } catch (CertificateException unreadable) {
      return Stream.empty();
    }
  }

  private static Collection<? extends Certificate> parse(String pem) throws CertificateException {
    return CertificateFactory.getInstance("X.509")
        .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8)));
  }

  private static KeyStore store(Collection<? extends Certificate> authorities) throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (Certificate authority : authorities) {
      store.setCertificateEntry("authority " + store.size(), authority);
    }
    return store;
  }
}
