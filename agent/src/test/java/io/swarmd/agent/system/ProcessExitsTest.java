package io.swarmd.agent.system;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Needs Linux 5.3. */
@Tag("longer")
class ProcessExitsTest {

  @Test
  void reportsOnlyTheProcessThatExited() throws IOException, InterruptedException {
    Process exiting = new ProcessBuilder("cat").start();
    Process staying = new ProcessBuilder("cat").start();
    try {
      CompletableFuture<Void> exit = ProcessExits.watch(exiting.pid()).orElseThrow();
      CompletableFuture<Void> other = ProcessExits.watch(staying.pid()).orElseThrow();
      exiting.destroyForcibly().waitFor();
      await().until(exit::isDone);
      assertThat(other).isNotDone();
      assertThat(ProcessExits.watch(exiting.pid())).isEmpty();
    } finally {
      exiting.destroyForcibly();
      staying.destroyForcibly();
    }
  }
}
