package io.swarmd.swarmd.swarmmode;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DaemonArgumentsTest {

  /** A node that left joins or starts as requested, not as the first one did. */
  @Test
  void joinFlagsApplyOnlyToFirstNode() {
    DaemonArguments arguments = DaemonArguments.of(List.of("--hostname", "a", "--join-addr", "192.0.2.1:2377",
        "--join-token=t", "--force-new-cluster", "--live-restore"));
    assertThat(arguments.first())
        .containsExactly("--join-addr", "192.0.2.1:2377", "--join-token=t", "--force-new-cluster");
    assertThat(arguments.with(List.of()).entersSwarm()).isFalse();
    assertThat(arguments.with(List.of()).hostname).isEqualTo("a");
    assertThat(arguments.with(arguments.first()).joinAddress).isEqualTo("192.0.2.1:2377");
  }
}
