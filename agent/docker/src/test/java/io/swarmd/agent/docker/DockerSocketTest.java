package io.swarmd.agent.docker;

import static io.swarmd.agent.docker.TestTasks.task;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.command.InspectContainerResponse;
import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class DockerSocketTest {

  private static final DockerSocket OWN = new DockerSocket(Path.of("/run/swarmd-docker.sock"), false);

  private static Task mounting(Mount.Type type, String source) {
    return task("t", container -> container.addMounts(
        Mount.newBuilder().setType(type).setSource(source).setTarget("/var/run/docker.sock").setReadonly(true))).build();
  }

  private static Mount mounted(Task task) {
    return task.getSpec().getContainer().getMounts(0);
  }

  @Test
  void tasksThatMountDockersSocketTalkToThisNode() {
    for (String usual : List.of("/var/run/docker.sock", "/run/docker.sock", "/var/run//docker.sock")) {
      Task task = mounting(Mount.Type.BIND, usual);
      assertThat(mounted(OWN.mountedBy(task)))
          .isEqualTo(mounted(task).toBuilder().setSource("/run/swarmd-docker.sock").build());
    }
  }

  @Test
  void otherMountsAreUnchanged() {
    for (Task task : List.of(mounting(Mount.Type.BIND, "/run/docker-engine.sock"), mounting(Mount.Type.BIND, "/var/run"),
        mounting(Mount.Type.VOLUME, "data"), mounting(Mount.Type.TMPFS, ""))) {
      assertThat(OWN.mountedBy(task)).isSameAs(task);
    }
  }

  @Test
  void socketIsStaleUnlessPersistent() throws JsonProcessingException {
    InspectContainerResponse container = new ObjectMapper().readValue(
        "{\"Mounts\": [{\"Source\": \"/run/swarmd-docker.sock\", \"Destination\": \"/var/run/docker.sock\"}]}",
        InspectContainerResponse.class);
    assertThat(OWN.isStaleIn(container)).isTrue();
    assertThat(new DockerSocket(OWN.path(), true).isStaleIn(container)).isFalse();
    assertThat(new DockerSocket(Path.of("/run/other.sock"), false).isStaleIn(container)).isFalse();
  }
}
