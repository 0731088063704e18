package io.swarmd.images;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NamesByIdTest {

  private static final String ID = "sha256:" + "ab".repeat(32);

  @TempDir private Path directory;

  @Test
  void namesSurviveRestart() throws IOException {
    NamesById names = new NamesById(directory);
    assertThat(names.of(ID)).isEmpty();
    names.remember(ID, List.of("nginx@sha256:1", "registry.example/nginx@sha256:2"));
    assertThat(new NamesById(directory).of(ID)).containsExactly("nginx@sha256:1", "registry.example/nginx@sha256:2");
    names.forget(ID);
    assertThat(new NamesById(directory).of(ID)).isEmpty();
  }
}
