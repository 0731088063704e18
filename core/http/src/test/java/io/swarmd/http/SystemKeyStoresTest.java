package io.swarmd.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.KeyStoreSpi;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** With Java's own kind of store under the names that those of macOS and Windows have. */
class SystemKeyStoresTest {

  private static final String NAME = "SystemKeyStoresTest";

  @AfterEach
  void removeStores() {
    Security.removeProvider(NAME);
  }

  @Test
  void eachSystemHasItsStores() throws Exception {
    List<Certificate> known = SystemKeyStores.authoritiesIn(
        KeyStore.getInstance(Path.of(System.getProperty("java.home"), "lib/security/cacerts").toFile(), (char[]) null));
    install(Map.of("Windows-ROOT", known.get(0), "KeychainStore-ROOT", known.get(1), "KeychainStore", known.get(2)));

    assertThat(SystemKeyStores.authorities("Windows 11")).containsExactly(known.get(0));
    assertThat(SystemKeyStores.authorities("Mac OS X")).containsExactly(known.get(1), known.get(2));
    assertThat(SystemKeyStores.authorities("Linux")).isEmpty();

    removeStores();
    install(Map.of("KeychainStore", known.get(2)));
    assertThat(SystemKeyStores.authorities("Mac OS X")).as("one store is missing").containsExactly(known.get(2));
  }

  private static final class Stores extends Provider {

    private static final long serialVersionUID = 1;

    Stores(Map<String, Certificate> byType) {
      super(NAME, "1", NAME);
      byType.forEach((type, authority) -> putService(new Provider.Service(this, "KeyStore", type, NAME, null, null) {
        @Override
        public Object newInstance(Object parameter) throws NoSuchAlgorithmException {
          return storeWith(authority);
        }
      }));
    }
  }

  private static KeyStoreSpi storeWith(Certificate authority) throws NoSuchAlgorithmException {
    KeyStoreSpi store = (KeyStoreSpi) Security.getProvider("SUN").getService("KeyStore", "CaseExactJKS").newInstance(null);
    try {
      store.engineSetCertificateEntry("authority", authority);
    } catch (KeyStoreException impossible) {
      throw new IllegalStateException(impossible);
    }
    return store;
  }

  private static void install(Map<String, Certificate> byType) {
    Security.addProvider(new Stores(byType));
  }
}
