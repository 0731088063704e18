package io.swarmd.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KernelLogTest {

  @ParameterizedTest
  @ValueSource(strings = {"/docker/ab12", "/system.slice/docker-ab12.scope", "/machine.slice/libpod-ab12.scope/container"})
  void findsOnlyTheVictim(String cgroup) {
    String log = "[7.1] oom-kill:constraint=CONSTRAINT_NONE,nodemask=(null),cpuset=cd34,mems_allowed=0,global_oom,task_memcg="
        + cgroup + ",task=perl,pid=7,uid=0\n[7.2] br-cd34: port 1 entered disabled state\n";
    assertThat(KernelLog.hasOomKill(log, "ab12")).isTrue();
    assertThat(KernelLog.hasOomKill(log, "cd34")).isFalse();
  }
}
