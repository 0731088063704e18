package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.model.container.TaskGpus;
import io.swarmd.testtools.engine.EngineImage;
import java.util.List;
import java.util.function.BiFunction;

/**
 * CDI devices that are aliases of harmless files, and checks of services that use them.
 *
 * @param shell runs a line in a container and returns its output
 */
public record ToyDevices(Swarm swarm, BiFunction<String, String, String> shell) {

  public static final String TOY = """
      {"cdiVersion": "0.5.0", "kind": "example.com/toy", "devices": [{"name": "one",
        "containerEdits": {"env": ["TOY=one"], "deviceNodes": [{"path": "/dev/toy", "hostPath": "/dev/zero"}]}}]}
      """;
  public static final String GPUS = """
      cdiVersion: 0.5.0
      kind: example.com/gpu
      devices:
      - {name: "0", containerEdits: {deviceNodes: [{path: /dev/gpu0, hostPath: /dev/zero}]}}
      - {name: "1", containerEdits: {deviceNodes: [{path: /dev/gpu1, hostPath: /dev/full}]}}
      """;

  public void create(String name, String label, int replicas) {
    swarm.swarmctl().shows("service", "create", "--name", name, "--image", EngineImage.NAME, "--args", "sleep,1000", "--label",
        label, "--replicas", Integer.toString(replicas), "--stop-grace-period", "0s");
  }

  public String in(Task task, String line) {
    return shell.apply(task.getStatus().getContainer().getContainerId(), line);
  }

  public void checkToy() {
    create("toy", "swarmd.devices=example.com/toy=one", 1);
    assertThat(in(swarm.awaitRunning("toy", 1).getFirst(), "[ -c /dev/toy ] && cat /proc/1/environ")).contains("TOY=one");
  }

  public void checkGpus(String node) {
    create("chat", "swarmd.gpus=1", 3);
    List<Task> tasks = await().atMost(Swarm.PATIENCE).until(() -> swarm.running("chat"), running -> running.size() == 2);
    assertThat(tasks).map(task -> in(task, "ls /dev/gpu*")).containsExactlyInAnyOrder("/dev/gpu0", "/dev/gpu1");
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(swarm.swarmctl().shows("service", "ps", "--no-trunc", "chat"))
        .contains("GPUs are in use", "0 on " + node, "1 on " + node));
    assertThat(swarm.swarmctl().shows("task", "inspect", tasks.getFirst().getId()))
        .containsPattern("GPUs +: " + TaskGpus.of(tasks.getFirst()).getFirst());
    assertThat(swarm.swarmctl().shows("node", "inspect", node)).contains("gpu : 1", "example.com/toy=one")
        .containsPattern("Node +GPUs");
  }
}
