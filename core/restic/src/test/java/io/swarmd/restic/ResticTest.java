package io.swarmd.restic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.FolderAnswer;
import io.swarmd.api.v1.FolderCall;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Needs("restic")
class ResticTest {

  private static BackupTarget at(String repository) {
    return BackupTarget.newBuilder().setName("offsite").setRepository(repository).setPassword("the-password")
        .setAccessKeyId("the-key").setSecretAccessKey("the-secret").build();
  }

  @Test
  void truncatedStreamCreatesNoSnapshotAndWrongPasswordFails(@TempDir Path directory) throws IOException {
    Restic restic = new Restic(at(directory.toString()), Restic.Directories.NONE);
    restic.run("init");
    assertThatThrownBy(() -> restic.save("dump", into -> {
      into.write(new byte[1 << 20]);
      throw new IOException("it broke off");
    })).hasMessage("it broke off");
    restic.save("dump", into -> into.write('x'));

    List<BackupSnapshot> snapshots = restic.snapshots();
    assertThat(snapshots).hasSize(1);
    assertThat(restic.run("dump", snapshots.getFirst().getId(), "dump")).isEqualTo("x");

    // This password is masked in restic's own message.
    assertThatThrownBy(new Restic(restic.target().toBuilder().setPassword("wrong").build(),
        Restic.Directories.NONE)::openOrCreate)
        .hasMessage("target offsite: the repository at " + directory + " has another password")
        .isInstanceOfSatisfying(Restic.Failure.class,
            failure -> assertThat(failure.reason()).isEqualTo(Restic.Reason.WRONG_PASSWORD));
  }

  @Test
  @Tag("longer")
  void streamIsOpenedAgainIfAnotherResticLocksTheRepositoryFirst(@TempDir Path directory) throws IOException {
    Restic restic = new Restic(at(directory.toString()), Restic.Directories.NONE);
    restic.run("init");
    // It holds an exclusive lock while it waits for the new password.
    ProcessBuilder passwd = new ProcessBuilder("restic", "--no-cache", "--repo", directory.toString(), "key", "passwd");
    passwd.environment().put("RESTIC_PASSWORD", restic.target().getPassword());
    AtomicInteger attempts = new AtomicInteger();

    String snapshot = restic.whenUnlocked(() -> {
      if (attempts.incrementAndGet() > 1) {
        return restic.save("dump", into -> into.write('x'));
      }
      Process other = passwd.start();
      try {
        await().atMost(Duration.ofMinutes(1)).until(() -> directory.resolve("locks").toFile().list().length > 0);
        return restic.save("dump", into -> into.write(new byte[1 << 20]));
      } finally {
        // Without a password it fails, and removes its lock.
        other.getOutputStream().close();
        other.onExit().join();
      }
    });

    assertThat(attempts).hasValue(2);
    assertThat(restic.run("dump", snapshot, "dump")).isEqualTo("x");
  }

  @Test
  void cancellationStopsRestic() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Restic restic = new Restic(at("s3:http://127.0.0.1:" + silent.getLocalPort() + "/bucket"), Restic.Directories.NONE);
      FutureTask<Boolean> run = new FutureTask<>(restic::openOrCreate);
      Thread.startVirtualThread(run);
      try (Socket connection = silent.accept()) {
        restic.cancellation().cancel("enough");
        assertThatThrownBy(run::get).hasRootCauseMessage("enough");
        // Returns only once restic has exited.
        connection.getInputStream().transferTo(OutputStream.nullOutputStream());
      }
    }
  }

  @Test
  @Tag("soak")
  void staleLockIsRemovedAndDamageIsNamed(@TempDir Path directory) throws IOException {
    Path repository = directory.resolve("repository");
    Restic restic = new Restic(at(repository.toString()), Restic.Directories.NONE)
        .ownedBy(LockOwner.of("n1", Optional.of(directory)));
    restic.run("init");
    byte[] noise = new byte[1 << 20];
    new Random(1).nextBytes(noise);
    String snapshot = restic.save("dump", into -> into.write(noise));
    assertThatThrownBy(() -> restic.save("dump", into -> {
      // More than pipes hold, so restic has its lock.
      into.write(noise);
      ProcessHandle.current().children().filter(child -> child.info().command().orElse("").endsWith("restic"))
          .forEach(ProcessHandle::destroyForcibly);
    })).isInstanceOf(IOException.class);
    assertThat(repository.resolve("locks")).isNotEmptyDirectory();
    restic.run("prune");
    assertThat(restic.measure(snapshot)).isEqualTo(noise.length);

    try (Stream<Path> files = Files.walk(repository)) {
      Files.delete(files.max(Comparator.comparingLong(file -> file.toFile().length())).orElseThrow());
    }
    assertThatThrownBy(() -> restic.run("check", "--quiet")).hasMessageMatching("target offsite: pack \\w+: does not exist");
  }

  @Test
  void versionDecidesWhatIsPossible() throws IOException {
    assertThatThrownBy(() -> ResticVersion.parse("restic 0.12.1 compiled with go1.18.1 on linux/amd64"))
        .hasMessage("restic 0.12 is too old: install 0.14 or later");
    assertThat(ResticVersion.parse("restic 0.14.0 compiled with go1.19.8").restoresSparseFiles()).isFalse();
    assertThat(ResticVersion.parse("restic 0.18.1 (2c4a49a-dirty) compiled").restoresSparseFiles()).isTrue();
  }

  @Test
  void onlyPersistentlyRejectedFileAbortsRun() {
    String line = "Save(<data/%s>) returned error, retrying after 552.330144ms: "
        + "client.PutObject: We encountered an internal error";
    ResticProcess.RetryTracker refusals = new ResticProcess.RetryTracker(Duration.ofSeconds(60));
    for (int second : List.of(0, 1, 2, 59)) {
      assertThat(refusals.persistentError(line.formatted("6c9710b28d"), Duration.ofSeconds(second))).isEmpty();
    }
    for (int second : List.of(59, 200)) {
      assertThat(refusals.persistentError(line.formatted("85caaacc32"), Duration.ofSeconds(second))).isEmpty();
    }
    assertThat(refusals.persistentError(line.formatted("6c9710b28d"), Duration.ofSeconds(200)))
        .contains("client.PutObject: We encountered an internal error");
  }

  @Test
  void hungTargetTimesOut() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Restic restic = new Restic(at("s3:http://127.0.0.1:" + silent.getLocalPort() + "/bucket"), Duration.ofSeconds(1),
          Restic.Directories.NONE);
      assertThatThrownBy(restic::openOrCreate).hasMessage("target offsite did not respond for 1 s");
    }
  }

  @Test
  void directoryCallIsRetriedWithoutLeader() throws IOException {
    AtomicInteger calls = new AtomicInteger();
    Restic restic = new Restic(at("node:w2:/srv"), (_, _) -> {
      if (calls.incrementAndGet() == 1) {
        throw new IOException("this manager does not lead");
      }
      return FolderAnswer.newBuilder().setSize(7).build();
    });

    assertThat(restic.callNode(FolderCall.getDefaultInstance()).getSize()).isEqualTo(7);
  }

  @Test
  void missingRepositoryIsNamed() {
    Restic restic = new Restic(at("node:m2:/srv/backups").toBuilder().setNodeId("n2").setPassword("not").build(),
        (_, _) -> FolderAnswer.newBuilder().setAbsent(true).build());

    assertThatThrownBy(restic::snapshots)
        .hasMessage("target offsite: there is no repository at node:m2:/srv/backups (is its disk mounted?)");
    assertThat(Restic.Reason.of("Stat(<config/>) returned error, retrying after 1s: Stat: The specified bucket does not exist"))
        .isEqualTo(Restic.Reason.NO_REPOSITORY);
    String bucket = "Fatal: unable to open config file: Stat: ";
    assertThat(Restic.Reason.of(bucket + "The specified key does not exist.")).isEqualTo(Restic.Reason.NO_REPOSITORY);
    assertThat(Restic.Reason.of(bucket + "The Access Key Id you provided does not exist in our records."))
        .isEqualTo(Restic.Reason.OTHER);
  }
}
