package io.swarmd.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.command.InspectContainerResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostsFileTest {

  @TempDir Path directory;

  private static void fix(Path file) {
    HostsFile.fix(new ObjectMapper().convertValue(Map.of("HostsPath", file.toString()), InspectContainerResponse.class));
  }

  @Test
  void ipv4AddressesAreWrittenAsSuch() throws IOException {
    Path file = Files.writeString(directory.resolve("hosts"), """
        127.0.0.1 localhost
        ::1 localhost
        ::ffff:10.0.7.3 web-1
        fd00::ffff:3 web-1
        """);
    Object same = Files.getAttribute(file, "unix:ino");
    fix(file);
    assertThat(file).hasContent("""
        127.0.0.1 localhost
        ::1 localhost
        10.0.7.3 web-1
        fd00::ffff:3 web-1
        """);
    assertThat(Files.getAttribute(file, "unix:ino")).isEqualTo(same);
  }

  @Test
  void ignoresMissingFile() {
    fix(directory.resolve("none"));
    assertThat(directory).isEmptyDirectory();
  }
}
