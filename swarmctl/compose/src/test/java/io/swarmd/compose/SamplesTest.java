package io.swarmd.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.compose.project.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each sample's output matches its file {@code expected}. {@link DockerComposeTest} compares that with Docker Compose. */
class SamplesTest {

  static List<Sample> samples() throws IOException {
    return Sample.all();
  }

  @ParameterizedTest
  @MethodSource("samples")
  void samplesAreWrittenInFull(Sample sample) throws IOException {
    String written = sample.read().toYaml().replace(sample.directory().getParent().toString(), "FOLDER");
    Path expected = sample.directory().resolve("expected");
    if (Boolean.getBoolean("samples.write")) {
      Files.writeString(expected, written);
    }
    assertThat(written).as("-Dsamples.write=true renews it").isEqualTo(Files.readString(expected));
  }

  @ParameterizedTest
  @MethodSource("samples")
  @Tag("compose-files-14")
  void outputRoundTrips(Sample sample) {
    Project project = sample.read();
    Project again = UserFiles.with(project.toYaml()).variable("TOKEN", "abc").variable("PASSWORD", "").read();
    assertThat(again.toYaml()).isEqualTo(project.toYaml());
    assertThat(again.services()).isEqualTo(project.services());
    assertThat(again.networks()).isEqualTo(project.networks());
    assertThat(again.volumes()).isEqualTo(project.volumes());
  }
}
