package io.swarmd.agent.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutdatedProcessesTest {

  private static final Instant UPDATE = Instant.parse("2027-01-05T06:00:00Z");
  private static final Instant LATER = UPDATE.plus(OutdatedProcesses.SETTLE_TIME);
  private static final String LIBC = "/usr/lib/x86_64-linux-gnu/libc.so.6";
  private static final OutdatedProcesses.Running PROXY = new OutdatedProcesses.Running(7, "haproxy");

  @TempDir
  private Path root;
  private OutdatedProcesses processes;

  @BeforeEach
  void watchProxies() {
    processes = new OutdatedProcesses(root, process -> process.name().equals(PROXY.name()));
  }

  private void run(OutdatedProcesses.Running process, String permissions, String file) throws IOException {
    Path directory = Files.createDirectories(root.resolve("proc/" + process.pid()));
    Files.writeString(directory.resolve("comm"), process.name() + "\n");
    Files.writeString(directory.resolve("maps"), "7f1c2a400000-7f1c2a556000 " + permissions + " 00026000 fe:00 1831      " + file
        + "\n7ffd3c5f6000-7ffd3c5f8000 r-xp 00000000 00:00 0      [vdso]\n");
  }

  private void replaceLibc() throws IOException {
    Files.setLastModifiedTime(Files.createDirectories(root.resolve(LIBC.substring(1)).getParent()), FileTime.from(UPDATE));
    run(PROXY, "r-xp", LIBC + " (deleted)");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      r-xp | /usr/sbin/haproxy (deleted)                     | true
      r-xp | /usr/lib64/libssl.so.3.0.7;63a1b2c3 (deleted)   | true
      r-xp | /lib/x86_64-linux-gnu/libz.so.1.2.13 (deleted)  | true
      r-xp | /usr/sbin/haproxy                               | false
      r--p | /usr/lib/locale/locale-archive (deleted)        | false
      r-xp | /tmp/librocksdbjni123.so (deleted)              | false
      r-xs | /memfd:runc_cloned (deleted)                    | false
      """)
  void onlyInstalledCodeCounts(String permissions, String file, boolean isOutdated) throws IOException {
    run(PROXY, permissions, file);
    run(new OutdatedProcesses.Running(8, "sshd"), "r-xp", LIBC + " (deleted)");
    assertThat(processes.find(LATER)).isEqualTo(isOutdated ? List.of(PROXY) : List.of());
  }

  @Test
  void reportsAfterTheUpdateAndUntilTheProcessExits() throws IOException {
    run(PROXY, "r-xp", LIBC);
    assertThat(processes.find(UPDATE.minusSeconds(60))).isEmpty();

    replaceLibc();
    assertThat(processes.find(UPDATE.plusSeconds(1))).isEmpty();
    assertThat(processes.find(LATER)).containsExactly(PROXY);

    Files.move(root.resolve("proc/" + PROXY.pid()), root.resolve("exited"));
    assertThat(processes.find(LATER)).isEmpty();
  }

  @Test
  void readsNoProcessWhileNoDirectoryChanges() throws IOException {
    run(PROXY, "r-xp", "/usr/sbin/haproxy");
    assertThat(processes.find(LATER)).isEmpty();

    run(PROXY, "r-xp", "/usr/sbin/haproxy (deleted)");
    assertThat(processes.find(LATER)).isEmpty();
  }

  @Test
  void changeInTheFutureDoesNotHideAnUpdate() throws IOException {
    run(PROXY, "r-xp", LIBC);
    processes.find(LATER);
    replaceLibc();
    assertThat(processes.find(UPDATE.minusSeconds(3600))).containsExactly(PROXY);
  }
}
