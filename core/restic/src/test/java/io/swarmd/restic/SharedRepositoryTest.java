package io.swarmd.restic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.v1.BackupTarget;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two servers with one host name share a repository. The other server is a pid namespace, whose processes we cannot see. */
@Needs({"restic", "unshare", "setpriv"})
class SharedRepositoryTest {

  private static final String PASSWORD = "the-password";
  /** More than pipes hold, so restic has its lock once this is written. */
  private static final byte[] DATA = new byte[1 << 20];

  enum Daemon { ROOT, NOT_ROOT, WITHOUT_NAMESPACES }

  @TempDir
  private Path directory;
  private Path repository;

  @BeforeEach
  void openDirectoryToOtherUsers() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
    repository = directory.resolve("repository");
  }

  @ParameterizedTest
  @EnumSource
  void pruneLeavesTheLockOfAnotherServerWithOurName(Daemon daemon) throws Exception {
    Restic restic = restic(daemon);
    restic.run("init");
    Process backup = onOtherServer(daemon, "backup", "--stdin");
    try (OutputStream input = backup.getOutputStream()) {
      input.write(DATA);
      input.flush();
      String[] locks = locks();

      assertThatThrownBy(() -> restic.run("prune")).isInstanceOfSatisfying(Restic.Failure.class,
          failure -> assertThat(failure.reason()).isEqualTo(Restic.Reason.LOCKED));
      assertThat(locks()).hasSize(1).isEqualTo(locks);
    } finally {
      backup.waitFor();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ROOT", "NOT_ROOT"})
  void unlockOnAnotherServerWithOurNameLeavesOurLock(Daemon daemon) throws IOException {
    Restic restic = restic(daemon);
    restic.run("init");

    restic.save("dump", into -> {
      into.write(DATA);
      if (onOtherServer(daemon, "unlock").onExit().join().exitValue() != 0 || locks().length != 1) {
        throw new IOException("the running backup has lost its lock");
      }
    });

    assertThat(restic.snapshots()).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void nextDaemonRemovesTheLockOfAKilledRun(Daemon daemon) throws IOException {
    restic(daemon).run("init");
    assertThatThrownBy(() -> restic(daemon).save("dump", into -> {
      into.write(DATA);
      ProcessHandle.current().children().filter(child -> child.info().command().orElse("").endsWith("restic"))
          .forEach(ProcessHandle::destroyForcibly);
    })).isInstanceOf(IOException.class);
    assertThat(locks()).hasSize(1);

    restic(daemon).run("prune");

    assertThat(locks()).isEmpty();
  }

  private Restic restic(Daemon daemon) {
    Optional<RunRecords> records = Optional.of(new RunRecords(directory.resolve("runs")));
    LockOwner owner = switch (daemon) {
      case ROOT -> LockOwner.of("n1", Optional.of(directory));
      case NOT_ROOT -> new LockOwner(() -> PrivateHostName.candidates("swarmd-n1", false).stream()
          .map(launcher -> Stream.concat(asUser(daemon), launcher.stream()).toList())
          .filter(launcher -> PrivateHostName.works(launcher, "swarmd-n1")).findFirst(), records);
      case WITHOUT_NAMESPACES -> new LockOwner(Optional::empty, records);
    };
    BackupTarget target = BackupTarget.newBuilder().setName("shared").setRepository(repository.toString()).setPassword(PASSWORD)
        .build();
    // This timeout also ends the wait for a lock after the second attempt.
    return new Restic(target, Duration.ofSeconds(10), Restic.Directories.NONE).ownedBy(owner);
  }

  private static Stream<String> asUser(Daemon daemon) {
    return daemon == Daemon.NOT_ROOT ? Stream.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups") : Stream.empty();
  }

  /** Stock restic, with a pid that no process of this machine has, and which sees none of ours. */
  private Process onOtherServer(Daemon daemon, String... arguments) throws IOException {
    long pid = Long.parseLong(Files.readAllLines(Path.of("/proc/sys/kernel/pid_max")).getFirst()) - 100;
    while (Files.exists(Path.of("/proc/" + pid))) {
      pid--;
    }
    ProcessBuilder builder = new ProcessBuilder("unshare", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c",
        "echo $0 > /proc/sys/kernel/ns_last_pid && \"$@\"; exit", Long.toString(pid - 1));
    builder.command().addAll(asUser(daemon).toList());
    builder.command().addAll(List.of("restic", "--no-cache", "--repo", repository.toString()));
    builder.command().addAll(List.of(arguments));
    builder.environment().put("RESTIC_PASSWORD", PASSWORD);
    return builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
  }

  private String[] locks() {
    return repository.resolve("locks").toFile().list();
  }
}
