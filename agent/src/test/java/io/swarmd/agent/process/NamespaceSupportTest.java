package io.swarmd.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import org.junit.jupiter.api.Test;

class NamespaceSupportTest {

  @Test
  @Needs(Tools.ROOT)
  void anInterruptIsKeptAndDoesNotChangeTheResult() {
    Thread.currentThread().interrupt();
    Namespaces found = Namespaces.ofThisMachine();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(found.available()).isTrue();
  }
}
