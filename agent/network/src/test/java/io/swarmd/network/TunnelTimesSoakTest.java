package io.swarmd.network;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Runs the tests of tunnels with their time limits, which only hold on an idle machine. */
@Tag("soak")
class TunnelTimesSoakTest {

  @Nested
  class BetweenSites extends SitesTest {

    @Override
    boolean checksTimes() {
      return true;
    }
  }

  @Nested
  class WithinOneSite extends TunnelTrafficTest {

    @Override
    boolean checksTimes() {
      return true;
    }
  }
}
