package io.swarmd.faults.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The package of {@code bin/package} on Debian's own kernel, with its WireGuard and cgroup v2, and on a CPU without AVX. The
 * emulated machine is the only manager, and loses power. Commands come from the other machine, where Java is fast.
 */
@Tag("soak")
@Needs({"mmdebstrap", "qemu-system-x86_64"})
@Timeout(7200)
class EmulatedMachineSoakTest {

  private static final Machine EMULATED = new Machine(1, Map.of("KIND", "bare", "CPU", "Westmere"));
  private static final Machine WORKER = new Machine(2, Map.of("KIND", "container", "WITHOUT", Machine.NO_DOCKER));
  private static final Duration SLOW = Duration.ofMinutes(20);
  private static final String START = """
      SWARMD_JAVA_OPTS=-XX:TieredStopAtLevel=1 setsid -f swarmd --listen-remote-api 198.51.100.2:2377 --election-tick 60 \
        > /root/log 2>&1
      """;
  private static final String IN_TASK = "nsenter -t $(pgrep -of '^/usr/bin/busybox httpd') -n -m ";

  @AfterEach
  void switchOff() {
    Machine.stopAll();
  }

  private static void startManager() {
    EMULATED.run(START);
    EMULATED.awaitSuccess("cat /root/log; grep -q 'node is ready' /root/log", SLOW);
    // The control socket is local, so ssh forwards it to the other machine.
    WORKER.run("""
        rm -f /run/swarmd.sock
        ssh -fN -i /root/key -o StrictHostKeyChecking=no -o ServerAliveInterval=60 -L /run/swarmd.sock:/run/swarmd.sock m1 \
          > /dev/null 2>&1
        """);
  }

  @Test
  void managerOnDebianKernelSurvivesPowerLoss() throws IOException {
    Path deb = Machine.packaged("*.deb");
    Machine.prepare();
    for (Machine machine : List.of(EMULATED, WORKER)) {
      machine.switchOn();
      machine.install(deb);
      machine.run("mkdir -p /srv/www; hostname > /srv/www/index.html; sync");
    }
    WORKER.run("umask 077; cat > /root/key << END\n" + Files.readString(Machine.ROOT.resolve("target/machines/key")) + "END");
    assertThat(EMULATED.run("grep -m 1 ^flags /proc/cpuinfo")).doesNotContain("avx");
    startManager();
    WORKER.awaitSuccess("swarmctl cluster update default --heartbeatperiod 40s", SLOW);
    WORKER.run("""
        token=$(swarmctl cluster join-token -q worker)
        printf '%s\\n' --live-restore '--join-addr 198.51.100.2:2377' "--join-token $token" > /etc/swarmd/swarmd.conf
        systemctl restart swarmd
        swarmctl network create --name secret --driver overlay --opts encrypted=true
        swarmctl service create --name web --mode global --network secret --limit-memory 64M \
          host busybox httpd -f -p 80 -h /srv/www
        """);
    awaitEncryptedTraffic();
    assertThat(EMULATED.run("cat /root/log")).contains("use the WireGuard of the kernel");
    assertThat(EMULATED.run("cat /sys/fs/cgroup/swarmd/*/memory.{max,swap.max}").lines()).containsExactly("67108864", "67108864");

    WORKER.run("for n in 1 2 3 4 5; do echo $n | swarmctl config create last$n; done");
    EMULATED.cutPower();
    EMULATED.switchOn();
    startManager();

    WORKER.awaitSuccess("swarmctl config ls | grep -c ' last' | grep -x 5", SLOW);
    awaitEncryptedTraffic();
  }

  private static void awaitEncryptedTraffic() {
    WORKER.awaitSuccess(IN_TASK + "sh -c 'for n in 1 2 3 4 5 6; do curl -sSf -m 10 web; done' | grep m1", SLOW);
  }
}
