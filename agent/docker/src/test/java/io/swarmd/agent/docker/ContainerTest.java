package io.swarmd.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.core.DockerClientConfig;
import org.junit.jupiter.api.Test;

class ContainerTest {

  private static Container inspected(String state) throws JsonProcessingException {
    return new Container(DockerClientConfig.getDefaultObjectMapper().readValue(
        ("{'Id':'c1','State':" + state + "}").replace('\'', '"'), InspectContainerResponse.class));
  }

  @Test
  void parsesPodmanStates() throws Exception {
    Container stopped = inspected("{'Status':'stopped','ExitCode':3,'Health':{'Status':''}}");
    assertThat(stopped.hasEnded()).isTrue();
    assertThat(stopped.isChecked()).isFalse();
  }

  @Test
  void containerThatPodmanResetWithItsMachineHasFailed() throws Exception {
    Container reset = inspected("{'Status':'created','ExitCode':0,'StartedAt':'2026-03-01T10:00:00.5Z'}");
    assertThat(reset.isNew()).isFalse();
    assertThat(reset.hasEnded()).isTrue();
    assertThatThrownBy(reset::requireGoodEnd).hasMessage("task: non-zero exit (255)");

    Container fresh = inspected("{'Status':'created','ExitCode':0,'StartedAt':'0001-01-01T00:00:00Z'}");
    assertThat(fresh.isNew()).isTrue();
    assertThat(fresh.hasEnded()).isFalse();
  }

  @Test
  void onlyAnEndedContainerHasAnExitTime() throws Exception {
    assertThat(inspected("{'Status':'exited','FinishedAt':'1970-01-01T00:01:00Z'}").status().getExitedAt().getSeconds())
        .isEqualTo(60);
    assertThat(inspected("{'Status':'running','FinishedAt':'1970-01-01T00:01:00Z'}").status().hasExitedAt()).isFalse();
  }
}
