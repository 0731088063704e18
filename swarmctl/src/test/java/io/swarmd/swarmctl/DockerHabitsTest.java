package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.LogsGrpc;
import io.swarmd.api.Service;
import io.swarmd.api.SubscribeLogsMessage;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateServiceRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Command lines and output that Docker's users expect. */
class DockerHabitsTest {

  private static final String IMAGE = "nginx:1@sha256:" + "a".repeat(64);

  private final List<SubscribeLogsRequest> logRequests = new ArrayList<>();
  private final CommandLineFixture line = new CommandLineFixture(new LogsGrpc.LogsImplBase() {
    @Override
    public void subscribeLogs(SubscribeLogsRequest request, StreamObserver<SubscribeLogsMessage> observer) {
      logRequests.add(request);
      observer.onCompleted();
    }
  });
  private final Service web = addService("web", "2".repeat(25));

  @AfterEach
  void close() {
    line.close();
  }

  private Service addService(String name, String id) {
    Service.Builder service = Service.newBuilder().setId(id);
    service.getSpecBuilder().getAnnotationsBuilder().setName(name).putLabels("tier", "front");
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(2);
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage(IMAGE).addEnv("X=hush").addEnv("Y=1");
    line.control.services.add(service.build());
    return service.build();
  }

  @Test
  void mistypedCommandFails() {
    assertThat(line.fails("unknown command \"bakup\" for \"swarmctl volume\"", "volume", "bakup", "db"))
        .startsWith("Did you mean 'swarmctl volume backup'?");
    assertThat(line.fails("unknown command \"logs\" for \"swarmctl\"", "logs", "web"))
        .startsWith("Did you mean 'swarmctl service logs'?");
    assertThat(line.fails("unknown command \"exec\" for \"swarmctl service\"", "service", "exec", "web"))
        .startsWith("Did you mean 'swarmctl task exec'?");
  }

  @Test
  void replacingVariablesNamesTheRemovedOnes() {
    line.shows("service", "update", "web", "--env", "Y=2");
    assertThat(line.err).contains("removed X;", "--env-add").doesNotContain("hush");
  }

  @Test
  void labelUpdateChangesNothingElse() {
    line.shows("service", "update", "web", "--label-add", "a=b");
    assertThat(((UpdateServiceRequest) line.control.changes.getLast()).getSpec().getTask()).isEqualTo(web.getSpec().getTask());
  }

  @Test
  void inspectTakesDockersFlagsAndFields() {
    assertThat(line.shows("service", "inspect", "--pretty", "web")).isEqualTo(line.shows("service", "inspect", "web"));
    assertThat(line.shows("service", "inspect", "web", "-f",
        "{{.Spec.Name}} {{.Spec.Labels.tier}} {{.Spec.Mode.Replicated.Replicas}} {{.Spec.TaskTemplate.ContainerSpec.Image}}"))
        .isEqualTo("web front 2 " + IMAGE + "\n");
  }

  @Test
  void shortTailFlagYieldsToServiceOfThatName() {
    line.shows("service", "logs", "-n", "2", "web");
    line.shows("service", "logs", "web", "-tn", "2");
    line.shows("service", "logs", "-n2", "web");
    addService("2", "other");
    line.shows("service", "logs", "-n", "2", "web");
    assertThat(logRequests).map(request -> request.getOptions().getTail()).containsExactly(-3L, -3L, -3L, 0L);
  }

  @Test
  void onlyTerminalsGetShortSortedTables() {
    addService("api", "z".repeat(25));
    String error = "starting container failed: there is no such file or directory in the image";
    Task.Builder task = Task.newBuilder().setId("t".repeat(25)).setServiceId(web.getId()).setSlot(1)
        .setServiceAnnotations(web.getSpec().getAnnotations()).setSpec(web.getSpec().getTask());
    task.getStatusBuilder().setState(TaskState.FAILED).setErr(error).setTimestamp(line.ago(Duration.ofSeconds(20)));
    line.control.tasks.add(task.build());
    assertThat(line.shows("service", "ls")).containsSubsequence(web.getId(), IMAGE, "api");

    line.terminalWidth = OptionalInt.of(80);
    assertThat(line.shows("service", "ls")).containsSubsequence("api", "\n222222222222  web   nginx:1  ");
    assertThat(line.shows("service", "ps", "web")).contains(error).doesNotContainPattern(".{81}");
    assertThat(line.shows("service", "ps", "web", "--no-trunc")).contains(task.getId(), IMAGE);
    line.terminalWidth = OptionalInt.of(54);
    assertThat(line.shows("service", "ps", "web")).doesNotContainPattern(".{55}");
  }
}
