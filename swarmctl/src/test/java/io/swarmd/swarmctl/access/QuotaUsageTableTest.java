package io.swarmd.swarmctl.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.GetPolicyResponse;
import io.swarmd.api.v1.TeamQuota;
import org.junit.jupiter.api.Test;

class QuotaUsageTableTest {

  @Test
  void showsUsageAndQuotaOnceTeamHasTasks() {
    GetPolicyResponse.Builder stored = GetPolicyResponse.newBuilder();
    stored.getPolicyBuilder().addTeamsBuilder().setName("shop").getQuotaBuilder().setNanoCpus(8_000_000_000L).setTasks(50);
    stored.getPolicyBuilder().addTeamsBuilder().setName("pay");
    assertThat(QuotaUsageTable.of(stored.build())).isEmpty();

    stored.putUses("shop", TeamQuota.newBuilder().setNanoCpus(1_500_000_000).setMemoryBytes(3 << 28).setTasks(3).build());
    assertThat(QuotaUsageTable.of(stored.build())).containsExactly(
        "# TEAM  CPUS      MEMORY   TASKS",
        "# shop  1.5 of 8  768 MiB  3 of 50",
        "# pay   0         0 B      0");
  }
}
