package io.swarmd.agent.docker.capture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("longer")
class PassesTest {

  @TempDir
  private Path root;
  private final Cancellation cancellation = new Cancellation();

  @ParameterizedTest
  @ValueSource(strings = {"true", "echo 2 > media/photo", "touch media/new; rm media/new"})
  void quietVolumeCountsOnlyIfItStaysUnchanged(String duringPause) throws IOException {
    Trees.shell(root, "mkdir db media; echo 1 | tee db/rows > media/photo");
    try (KeptCopies copies = new KeptCopies(root.resolve("node")); Round round = copies.beginRound(cancellation)) {
      FileCapture media = round.add("media", root.resolve("media"));
      Passes passes = new Passes(List.of(round.add("db", root.resolve("db")), media), Duration.ZERO);
      await().pollInSameThread().until(() -> !media.livePass(cancellation));
      assertThat(passes.live(cancellation)).isTrue();

      Trees.shell(root, "echo 2 > db/rows; " + duringPause);
      passes.paused(cancellation);

      assertThat(passes.afterPause(cancellation)).isEqualTo(duringPause.equals("true"));
      round.commit(cancellation);
      assertThat(copies.of("db").data().resolve("rows")).hasContent("2");
      assertThat(Trees.digest(copies.of("media").data())).isEqualTo(Trees.digest(root.resolve("media")));
    }
  }
}
