package io.swarmd.http;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The CAs that macOS and Windows trust. A company installs its own CA there, and in no file. */
final class SystemKeyStores {

  private SystemKeyStores() {}

  /** @param system the property {@code os.name} */
  static List<Certificate> authorities(String system) {
    List<Certificate> all = new ArrayList<>();
    for (String type : types(system)) {
      try {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        all.addAll(authoritiesIn(store));
      } catch (GeneralSecurityException | IOException unavailable) {
        // A reduced Java for Windows may lack the module jdk.crypto.mscapi. The other CAs still count.
      }
    }
    return all;
  }

  private static List<String> types(String system) {
    if (system.startsWith("Windows")) {
      return List.of("Windows-ROOT");
    }
    // The first has Apple's roots, and the second what users and administrators have marked as trusted.
    return system.startsWith("Mac") ? List.of("KeychainStore-ROOT", "KeychainStore") : List.of();
  }

  /** Leaves out the certificates of the user's own keys, which a keychain has too. */
  static List<Certificate> authoritiesIn(KeyStore store) throws KeyStoreException {
    List<Certificate> trusted = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      if (store.isCertificateEntry(alias)) {
        trusted.add(store.getCertificate(alias));
      }
    }
    return trusted;
  }
}
