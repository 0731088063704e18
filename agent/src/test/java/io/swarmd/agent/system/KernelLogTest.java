package io.swarmd.agent.system;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KernelLogTest {

  private static String kill(String scope, String cgroup) {
    return "[7.1] oom-kill:constraint=CONSTRAINT_NONE,nodemask=(null),cpuset=cd34,mems_allowed=0," + scope + ",task_memcg="
        + cgroup + ",task=perl,pid=7,uid=0\n";
  }

  @ParameterizedTest
  @ValueSource(strings = {"/docker/ab12", "/system.slice/docker-ab12.scope", "/machine.slice/libpod-ab12.scope/container"})
  void findsOnlyTheVictim(String cgroup) {
    String log = kill("global_oom", cgroup) + "[7.2] br-cd34: port 1 entered disabled state\n";
    assertThat(KernelLog.lastOomKill(log, "ab12")).contains(new KernelLog.OomKill(false, 0));
    assertThat(KernelLog.lastOomKill(log, "cd34")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"oom_memcg=/docker/ab12, true", "oom_memcg=/docker, false"})
  void theLastKillSaysWhoseLimitWasReached(String scope, boolean own) {
    String log = kill("global_oom", "/docker/ab12") + kill(scope, "/docker/ab12")
        + "[7.2] Memory cgroup out of memory: Killed process 7 (perl) total-vm:9000kB, anon-rss:2048kB, file-rss:4kB\n";
    assertThat(KernelLog.lastOomKill(log, "ab12")).contains(new KernelLog.OomKill(own, 2 << 20));
  }
}
