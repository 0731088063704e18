package io.swarmd.agent.docker.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.agent.docker.data.SwapJournal.Phase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumeExchangeTest {

  private VolumeExchange exchange;

  @BeforeEach
  void download(@TempDir Path root) throws IOException {
    exchange = new VolumeExchange(root.resolve("db"), root.resolve("db.before"));
    Files.writeString(Files.createDirectories(exchange.volume().resolve("_data")).resolve("rows"), "current");
    Files.createDirectories(exchange.spare().resolve("_data"));
    Files.writeString(Files.createDirectories(exchange.download().resolve("_data")).resolve("rows"), "backup");
    exchange.prepare("restore");
    exchange.installDownload();
  }

  private void assertContents(String volume, String spare) {
    assertThat(exchange.volume().resolve("_data/rows")).hasContent(volume);
    assertThat(exchange.spare().resolve("_data/rows")).hasContent(spare);
  }

  @Test
  void journalChangesWithTheFilesAndOutlivesAnUndo() throws IOException {
    assertThat(exchange.state("restore").phase()).isEqualTo(Phase.NEW);
    exchange.exchange();
    assertContents("backup", "current");
    exchange.prepare("cancelled");
    exchange.abort("cancelled", "was\ncancelled");

    exchange.prepare("undo");
    exchange.exchange();

    assertContents("current", "backup");
    assertThat(exchange.state("restore").phase()).isEqualTo(Phase.SWAPPED);
    assertThat(exchange.state("undo").phase()).isEqualTo(Phase.SWAPPED);
    assertThat(exchange.state("cancelled")).isEqualTo(new SwapJournal.Entry("cancelled", Phase.ABORTED, "was cancelled"));
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, false", "2, true"})
  void interruptedRenamesAreFinished(int renames, boolean recreated) throws IOException {
    Files.move(exchange.spare(), exchange.incoming());
    if (renames == 2) {
      Files.move(exchange.volume(), exchange.spare());
    }
    if (recreated) {
      Files.createDirectories(exchange.volume().resolve("_data"));
    }

    assertThat(exchange.finishRenames()).isTrue();
    assertThat(exchange.finishRenames()).isFalse();

    assertContents("backup", "current");
    assertThat(exchange.state("restore").phase()).isEqualTo(Phase.SWAPPED);
  }

  @Test
  void downloadNeverOverwritesReplacedFiles() throws IOException {
    exchange.exchange();
    Files.createDirectories(exchange.download().resolve("_data"));

    assertThatThrownBy(exchange::installDownload).isInstanceOf(IOException.class);
    assertContents("backup", "current");
  }
}
