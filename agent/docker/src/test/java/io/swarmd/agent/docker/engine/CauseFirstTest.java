package io.swarmd.agent.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.docker.engine.EngineRefusal.CauseFirst;
import org.junit.jupiter.api.Test;

class CauseFirstTest {

  @Test
  void theCauseOfALongFailureComesFirst() {
    assertThat(CauseFirst.of("failed to create task for container: failed to create shim task: OCI runtime create "
        + "failed: runc create failed: unable to start container process: exec: \"nope\": executable file not found in $PATH: "
        + "unknown"))
        .isEqualTo("exec: \"nope\": executable file not found in $PATH (failed to create task for container: failed to "
            + "create shim task: OCI runtime create failed: runc create failed: unable to start container process)");
    assertThat(CauseFirst.of("image web:1 cannot be pulled: Get \"https://registry.example/v2/\": dial tcp: lookup "
        + "registry.example on 10.0.0.1:53: no such host"))
        .isEqualTo("dial tcp: lookup registry.example on 10.0.0.1:53: no such host (image web:1 cannot be pulled: "
            + "Get \"https://registry.example/v2/\")");
  }

  @Test
  void shortOrUnstructuredMessageIsUnchanged() {
    for (String text : new String[] {"image web:1 cannot be pulled: unauthorized", "x".repeat(90)}) {
      assertThat(CauseFirst.of(text)).isEqualTo(text);
    }
  }
}
