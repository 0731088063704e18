package io.swarmd.embed;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.ContainerSpec;
import com.github.dockerjava.api.model.ContainerSpecSecret;
import com.github.dockerjava.api.model.ContainerSpecFile;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.SecretSpec;
import com.github.dockerjava.api.model.Task;
import com.github.dockerjava.api.model.TaskState;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("longer")
class TaskRunnerTest {

  @Test
  void taskReceivesServiceSettings() {
    Queue<String> seen = new ConcurrentLinkedQueue<>();
    TaskRunner runner = task -> {
      seen.add(task.node() + " " + task.image() + " " + task.arguments() + " " + task.environment() + " "
          + new String(task.secret("password"), StandardCharsets.UTF_8));
      new CountDownLatch(1).await();
    };
    try (Swarm swarm = Swarm.builder().runner(runner).start()) {
      String secret = swarm.docker().createSecretCmd(new SecretSpec().withName("password")
          .withData("xyzzy")).exec().getId();
      Services report = new Services(swarm, "report").create(1, new ContainerSpec().withImage("report:1")
          .withArgs(List.of("--all")).withEnv(List.of("REGION=north", "EMPTY=", "NONE"))
          .withSecrets(List.of(new ContainerSpecSecret().withSecretId(secret).withSecretName("password")
              .withFile(new ContainerSpecFile().withName("password").withUid("0").withGid("0").withMode(292L)))));
      await().untilAsserted(() -> assertThat(report.running()).hasSize(1));
      // A task counts as running once its thread is started.
      await().until(() -> !seen.isEmpty());
      assertThat(seen).containsExactly("manager-1 report:1 [--all] {REGION=north, EMPTY=} xyzzy");
    }
  }

  @Test
  void runnerOutcomeDeterminesTaskState() {
    TaskRunner runner = new TaskRunner() {
      @Override
      public void prepare(io.swarmd.api.Task task) {
        if (task.getSpec().getContainer().getImage().equals("unknown:1")) {
          throw new IllegalStateException("no such report");
        }
      }

      @Override
      public void run(RunningTask task) {
        if (task.image().equals("broken:1")) {
          throw new IllegalStateException("the printer is on fire");
        }
      }
    };
    try (Swarm swarm = Swarm.builder().runner(runner).start()) {
      awaitTask(new Services(swarm, "good").create(1), TaskState.COMPLETE, null);
      awaitTask(new Services(swarm, "broken").create(1, new ContainerSpec().withImage("broken:1")),
          TaskState.FAILED, "task: non-zero exit (1): the printer is on fire");
      awaitTask(new Services(swarm, "unknown").create(1, new ContainerSpec().withImage("unknown:1")),
          TaskState.REJECTED, "no such report");
    }
  }

  private static void awaitTask(Services service, TaskState state, String error) {
    await().untilAsserted(() -> assertThat(service.tasks()).extracting(Task::getStatus)
        .anySatisfy(status -> {
          assertThat(status.getState()).isEqualTo(state);
          assertThat(status.getErr()).isEqualTo(error);
        }));
  }

  @Test
  void stoppingInterruptsTask() {
    CountDownLatch stopped = new CountDownLatch(3);
    TaskRunner runner = task -> {
      try {
        new CountDownLatch(1).await();
      } finally {
        stopped.countDown();
      }
    };
    try (Swarm swarm = Swarm.builder().runner(runner).start()) {
      Services report = new Services(swarm, "report").create(2);
      Services other = new Services(swarm, "other").create(1);
      await().untilAsserted(() -> assertThat(report.running().size() + other.running().size()).isEqualTo(3));
      swarm.docker().removeServiceCmd("report").exec();
      await().untilAsserted(() -> assertThat(stopped.getCount()).isEqualTo(1));
    }
    assertThat(stopped.getCount()).isZero();
  }

  @Test
  void outputAppearsInServiceLog() throws Exception {
    CountDownLatch written = new CountDownLatch(1);
    TaskRunner runner = task -> {
      task.log("printing");
      written.countDown();
      new CountDownLatch(1).await();
    };
    try (Swarm swarm = Swarm.builder().runner(runner).start()) {
      Services report = new Services(swarm, "report").create(1);
      await().untilAsserted(() -> assertThat(report.running()).hasSize(1));
      await().until(() -> written.getCount() == 0);
      Queue<String> lines = new ConcurrentLinkedQueue<>();
      swarm.docker().logServiceCmd("report").withStdout(true).withStderr(true).exec(new ResultCallback.Adapter<Frame>() {
        @Override
        public void onNext(Frame frame) {
          lines.add(new String(frame.getPayload(), StandardCharsets.UTF_8));
        }
      }).awaitCompletion();
      assertThat(lines).containsExactly("printing\n");
    }
  }
}
