package io.swarmd.interop;

import io.swarmd.testtools.Waits;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Applies {@link Waits#backOff} to all waits of this module, as most of their conditions run {@code docker}. */
public final class PollingBackOff implements BeforeAllCallback {

  @Override
  public void beforeAll(ExtensionContext context) {
    Awaitility.setDefaultPollInterval((attempts, _) -> Waits.backOff(attempts));
  }
}
