package io.swarmd.identity.boringssl;

import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Makes tests use BoringSSL, as the daemon does. An embedded node uses the JDK's TLS. */
public final class BoringSslExtension implements BeforeAllCallback {

  @Override
  public void beforeAll(ExtensionContext context) {
    BoringSsl.use();
  }
}
