package io.swarmd.model.image;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImageNameTest {

  @ParameterizedTest
  @CsvSource({
      "nginx, docker.io, library/nginx, latest",
      "nginx:1.27, docker.io, library/nginx, 1.27",
      "docker.io/nginx, docker.io, library/nginx, latest",
      "index.docker.io/library/nginx, docker.io, library/nginx, latest",
      "team/app:2, docker.io, team/app, 2",
      "localhost/app, localhost, app, latest",
      "localhost:5000/team/app:2, localhost:5000, team/app, 2",
      "registry.example/a/b/c, registry.example, a/b/c, latest",
  })
  void expandsShortName(String text, String host, String path, String tag) {
    assertThat(ImageName.of(text)).isEqualTo(new ImageName(host, path, tag, ""));
  }

  @Test
  void parsesDigestWithOrWithoutTag() {
    assertThat(ImageName.of("app:1@sha256:ab")).isEqualTo(new ImageName("docker.io", "library/app", "1", "sha256:ab"));
    assertThat(ImageName.of("app@sha256:ab")).isEqualTo(new ImageName("docker.io", "library/app", "", "sha256:ab"));
    assertThat(ImageName.of("app:1@sha256:ab").withoutDigest()).isEqualTo(ImageName.of("app:1"));
  }

  @ParameterizedTest
  @CsvSource({"https://index.docker.io/v1/, docker.io", "'', docker.io", "docker.io, docker.io",
      "https://registry.example:5000/, registry.example:5000", "registry.example, registry.example"})
  void aRegistryHasOneNameWhateverItsAddress(String address, String host) {
    assertThat(ImageName.host(address)).isEqualTo(host);
  }
}
