package io.swarmd.faults.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The arm64 package as a worker with Docker, on Debian's arm64 kernel with cgroup v2. Only the worker is emulated.
 * {@code -Dpackages=DIR} takes both {@code .deb} files from there instead of packing them.
 */
@Tag("soak")
@Needs({"mmdebstrap", "qemu-system-aarch64", "qemu-aarch64", "depmod"})
@Timeout(3600)
class ArmWorkerSoakTest {

  private static final Machine MANAGER = new Machine(1, Map.of("KIND", "container", "WITHOUT", Machine.NO_DOCKER));
  private static final Machine ARM = new Machine(2, Map.of("KIND", "arm64", "MEMORY", "1024"));
  private static final Duration SLOW = Duration.ofMinutes(15);
  private static final String PACKAGES = System.getProperty("packages", "");

  @AfterEach
  void switchOff() {
    Machine.stopAll();
  }

  @Test
  void runsContainersOnAnOverlay() throws IOException {
    Machine.prepare();
    Machine.onHost("swarmd/packaging/test/machines", "build-arm64");
    startManager();
    startWorker();

    MANAGER.run("""
        swarmctl network create --name net --driver overlay --opts encrypted=true
        swarmctl service create --name intel --network net --constraint node.platform.arch==amd64 \
          host busybox httpd -f -p 80 -h /srv/www
        swarmctl service create --name arm --network net --constraint node.platform.arch==arm64 --publish 8080:80 \
          --limit-memory 64M localhost/busybox /busybox sh -c 'uname -m | tee /index.html; exec httpd -f -p 80 -h /'
        """);

    MANAGER.awaitResponse(8080, SLOW);
    assertThat(MANAGER.call(8080).text()).contains("aarch64");
    MANAGER.awaitSuccess("swarmctl task exec arm.1 /busybox wget -qO- intel | grep x86_64", SLOW);
    MANAGER.awaitSuccess("swarmctl service logs arm | grep aarch64", SLOW);
    assertThat(ARM.run("cat /sys/fs/cgroup/docker/*/memory.max")).contains("67108864");

    MANAGER.run("""
        swarmctl service create --name leak --constraint node.platform.arch==arm64 --restart-condition none \
          localhost/busybox /busybox dd if=/dev/zero of=/dev/null bs=900M count=1
        """);
    MANAGER.awaitSuccess("swarmctl status | tee /dev/stderr | grep 'ran out of memory; leak uses'", SLOW);
  }

  private static void startManager() throws IOException {
    MANAGER.switchOn();
    MANAGER.install(PACKAGES.isEmpty() ? Machine.deb(Machine.ROOT, "today") : debIn(Path.of(PACKAGES), "amd64"));
    MANAGER.run("mkdir -p /srv/www; uname -m > /srv/www/index.html; docker -H unix:///run/swarmd-docker.sock swarm init "
        + "--dispatcher-heartbeat 40s --advertise-addr " + MANAGER.address());
  }

  /** The machine has no package database, so the package is only unpacked. */
  private static void startWorker() throws IOException {
    Path deb = debIn(PACKAGES.isEmpty() ? packForArm() : Path.of(PACKAGES), "arm64");
    ARM.switchOn();
    ARM.feed(deb, "cat > /root/swarmd.deb");
    // Debian 13 builds its JDK against a newer glibc than swarmd itself needs.
    assertThat(ARM.run("dpkg-deb --field /root/swarmd.deb Architecture Depends")).contains("arm64", "libc6 (>= 2.38)");
    ARM.run("""
        dpkg-deb --extract /root/swarmd.deb /
        setsid -f containerd > /root/containerd.log 2>&1
        until [ -S /run/containerd/containerd.sock ]; do sleep 1; done
        setsid -f dockerd > /root/docker.log 2>&1
        """);
    ARM.awaitSuccess("cat /root/docker.log; grep -q 'API listen' /root/docker.log", SLOW);
    ARM.run("""
        tar -C /usr/bin -c busybox | docker import - localhost/busybox
        SWARMD_JAVA_OPTS=-XX:TieredStopAtLevel=1 setsid -f swarmd --join-addr %s:2377 --join-token %s > /root/log 2>&1
        """.formatted(MANAGER.address(), MANAGER.run("swarmctl cluster join-token -q worker")));
    ARM.run("""
        timeout 800 sh -c 'until grep -qE "node is ready|^Error: " /root/log; do sleep 5; done' || true
        cat /root/log
        grep -q "node is ready" /root/log
        """);
  }

  /** As {@code bin/package --jdk}, without building the jars again. */
  private static Path packForArm() {
    Path cross = Machine.ROOT.resolve("target/cross");
    Machine.onHost("swarmd/packaging/lay-out", cross.resolve("swarmd"), Machine.ROOT.resolve("target/machines/arm64/jdk"));
    Machine.onHost("swarmd/packaging/pack", cross.resolve("swarmd"), cross.resolve("dist"));
    return cross.resolve("dist");
  }

  private static Path debIn(Path directory, String architecture) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*_" + architecture + ".deb")) {
      return files.iterator().next();
    }
  }
}
