package io.swarmd.agent.access;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.ServingResult.Activity;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(TEST_SECONDS)
class ProcessActivityTest {

  @Test
  void aShellIsAsBusyAsItsChild() throws IOException, InterruptedException {
    Process shell = new ProcessBuilder("sh", "-c", "read line; sh -c 'echo computing; while :; do :; done'; exit 1").start();
    try {
      await().until(() -> ProcessActivity.of(shell.pid()) == Activity.IDLE);

      shell.getOutputStream().close();
      assertThat(shell.inputReader().readLine()).isEqualTo("computing");
      assertThat(ProcessActivity.of(shell.pid())).isEqualTo(Activity.BUSY);
    } finally {
      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly().waitFor();
    }
    assertThat(ProcessActivity.of(shell.pid())).isEqualTo(Activity.EXITED);
  }

  @Test
  void aTaskWithoutAProcessHasExited() {
    assertThat(ProcessActivity.of(ListeningSockets.NONE.pid())).isEqualTo(Activity.EXITED);
  }
}
