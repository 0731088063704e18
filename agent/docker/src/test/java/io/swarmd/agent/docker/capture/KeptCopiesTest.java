package io.swarmd.agent.docker.capture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("longer")
class KeptCopiesTest {

  private static final List<String> NAMES = List.of("db", "media");

  @TempDir
  private Path root;
  private KeptCopies copies;
  private final Cancellation cancellation = new Cancellation();

  @BeforeEach
  void copyOnce() throws IOException {
    copies = new KeptCopies(root.resolve("node"));
    Trees.shell(root, "mkdir db media; for d in db media; do head -c 300000 /dev/urandom > $d/large; echo 1 > $d/old; done");
    runRound();
  }

  @AfterEach
  void stop() {
    copies.close();
  }

  private Round passes() throws IOException {
    Round round = copies.beginRound(cancellation);
    for (String name : NAMES) {
      FileCapture capture = round.add(name, root.resolve(name));
      capture.livePass(cancellation);
      capture.lastPass(cancellation);
    }
    return round;
  }

  private void runRound() throws IOException {
    try (Round round = passes()) {
      round.commit(cancellation);
    }
  }

  private void change() throws IOException {
    Trees.shell(root, "for d in db media; do mv $d/old $d/new; printf x | dd of=$d/large bs=1 seek=9000 conv=notrunc; done");
  }

  private List<String> originals() throws IOException {
    return List.of(Trees.digest(root.resolve("db")), Trees.digest(root.resolve("media")));
  }

  private List<String> kept() throws IOException {
    return List.of(Trees.digest(copies.of("db").data()), Trees.digest(copies.of("media").data()));
  }

  private String version() throws IOException {
    return copies.of("db").facts().version();
  }

  private void restart() throws IOException {
    copies.close();
    copies = new KeptCopies(root.resolve("node"));
  }

  @Test
  void versionStaysWhileNothingChanges() throws IOException {
    String first = version();

    runRound();
    restart();
    runRound();

    assertThat(version()).isNotEmpty().isEqualTo(first);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void interruptedRoundChangesAllCopiesOrNone(boolean isCommitted) throws IOException {
    List<String> before = originals();
    change();
    Round interrupted = passes();
    if (isCommitted) {
      interrupted.seal();
    }

    restart();

    assertThat(kept()).isEqualTo(isCommitted ? originals() : before);
    assertThat(root.resolve("node/rounds")).isEmptyDirectory();
    runRound();
    assertThat(kept()).isEqualTo(originals());
  }

  @Test
  void roundThatWasAppliedInPartIsAppliedAgain() throws IOException {
    change();
    passes().seal();
    Trees.shell(root, "cp -a node/rounds journal");
    restart();
    Trees.shell(root, "cp -a journal/. node/rounds");

    restart();

    assertThat(kept()).isEqualTo(originals());
  }

  @Test
  void readerKeepsItsMomentAndDelaysNoPass() throws IOException {
    List<String> before = originals();
    String first = version();
    try (KeptCopies.Reading _ = copies.read("db", first, new Cancellation())) {
      change();
      try (Round round = passes()) {
        cancellation.cancelAfter(Duration.ofMillis(300), "it is still read");
        assertThatThrownBy(() -> round.commit(cancellation)).hasMessage("it is still read");
      }
      assertThat(kept()).isEqualTo(before);
    }
  }

  @Test
  void uploadRefusesACopyOfAnotherMoment() throws IOException {
    String first = version();
    change();
    runRound();

    assertThatThrownBy(() -> copies.read("db", first, cancellation).close()).hasMessageContaining("was changed or deleted");
  }

  @Test
  @Tag("soak")
  void fullDiskCostsIdleCopiesFirstAndThenTheBackup() throws IOException {
    try (LoopDisk disk = LoopDisk.create(root, "ext4", 128); KeptCopies small = new KeptCopies(disk.path())) {
      Trees.shell(root, "head -c 70M /dev/urandom | tee db/large > media/large");
      for (String name : NAMES) {
        try (Round round = small.beginRound(cancellation)) {
          round.add(name, root.resolve(name)).lastPass(cancellation);
          round.commit(cancellation);
        }
        small.read(name, small.of(name).facts().version(), cancellation).close();
      }
      assertThat(small.of("db").directory()).doesNotExist();

      Trees.shell(root, "cat media/large >> db/large");
      try (Round round = small.beginRound(cancellation)) {
        FileCapture capture = round.add("db", root.resolve("db"));
        assertThatThrownBy(() -> capture.livePass(cancellation)).isInstanceOf(TooLargeException.class)
            .hasMessageContaining("its local copy needs");
      }
      assertThat(disk.path().resolve("rounds")).isEmptyDirectory();
    }
  }
}
