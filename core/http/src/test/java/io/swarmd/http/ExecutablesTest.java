package io.swarmd.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ExecutablesTest {

  @Test
  void followsTheRulesOfEachSystem() {
    assertThat(Executables.candidates("docker", "/bin::/opt/a b", false)).containsExactly("/bin/docker", "/opt/a b/docker");
    assertThat(Executables.candidates("docker", "C:\\bin;;\"D:\\a b\"", true))
        .containsExactly("C:\\bin\\docker.exe", "C:\\bin\\docker.cmd", "D:\\a b\\docker.exe", "D:\\a b\\docker.cmd");
  }
}
