package io.swarmd.agent.docker.isolated;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class IsolatedSpecTest {

  private static final String CONTAINER = """
      {"Image": "sha256:1", "Config": {"Env": ["A=1"], "Labels": {"com.docker.swarm.task.id": "t1"}},
       "HostConfig": {"Privileged": true, "PidMode": "host", "NetworkMode": "host", "Devices": [{}], "Memory": 9,
                      "PortBindings": {"80/tcp": []}, "Binds": ["/:/host"], "RestartPolicy": {"Name": "always"}},
       "Mounts": [{"Type": "volume", "Name": "db", "Source": "/volumes/db", "Destination": "/data", "RW": true},
                  {"Type": "bind", "Source": "/srv/uploads", "Destination": "/uploads", "RW": true},
                  {"Type": "bind", "Source": "/secrets/key", "Destination": "/run/secrets/key", "RW": false},
                  {"Type": "bind", "Source": "/run/docker.sock", "Destination": "/docker.sock", "RW": false}]}""";

  private static Optional<Path> restored(JsonNode mount) {
    return mount.path("Name").asText().equals("db") ? Optional.of(Path.of("/restored")) : Optional.empty();
  }

  @Test
  void copyReachesOnlyTheRestoredFilesAndWhatItReads() throws IOException {
    IsolatedSpec spec = new IsolatedSpec(new ObjectMapper().readTree(CONTAINER));

    JsonNode request = spec.request(IsolatedSpecTest::restored, source -> !source.endsWith("docker.sock"));

    assertThat(request).isEqualTo(new ObjectMapper().readTree("""
        {"Image": "sha256:1", "Env": ["A=1"], "Labels": {"swarmd-restore-test": "true"},
         "HostConfig": {"OomScoreAdj": 1000, "CpuShares": 256, "Memory": 9, "Mounts": [
           {"Type": "bind", "Source": "/restored", "ReadOnly": false, "Target": "/data"},
           {"Type": "bind", "Source": "/secrets/key", "ReadOnly": true, "Target": "/run/secrets/key"}]}}"""));
  }
}
