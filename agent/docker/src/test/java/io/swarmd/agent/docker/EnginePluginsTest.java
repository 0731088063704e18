package io.swarmd.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.swarmd.csi.DriverEndpoint;
import io.swarmd.csi.DriverEndpoint.SharedDirectory;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class EnginePluginsTest {

  private static final String PLUGINS = """
      [{"Id": "1a", "Name": "folders:latest", "Enabled": true, "Config": {"PropagatedMount": "/data/published",
        "Interface": {"Socket": "csi.sock", "Types": ["docker.csicontroller/1.0", "docker.csinode/1.0"]}}},
       {"Id": "2b", "Name": "stopped:latest", "Enabled": false, "Config": {"PropagatedMount": "/data/published",
        "Interface": {"Socket": "csi.sock", "Types": ["docker.csinode/1.0"]}}},
       {"Id": "3c", "Name": "sshfs:latest", "Enabled": true, "Config": {"PropagatedMount": "/mnt/volumes",
        "Interface": {"Socket": "sshfs.sock", "Types": ["docker.volumedriver/1.0"]}}}]""";

  @Test
  void enabledPluginsOfTheRightTypeAreDrivers() throws IOException {
    assertThat(EnginePlugins.Plugins.drivers(new ObjectMapper().readTree(PLUGINS), Path.of("/var/lib/docker")))
        .containsExactly(new DriverEndpoint("folders:latest", Path.of("/run/docker/plugins/1a/csi.sock"),
            new SharedDirectory(Path.of("/data/staged"), Path.of("/var/lib/docker/plugins/1a/rootfs/data/staged")),
            new SharedDirectory(Path.of("/data/published"), Path.of("/var/lib/docker/plugins/1a/propagated-mount"))));
  }
}
