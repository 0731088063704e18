package io.swarmd.scheduler.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Task;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.scheduler.filter.Filters.Reason;
import io.swarmd.scheduler.host.GpuChoice;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingFilterTest {

  private static final Map<String, String> ENGINE = Map.of("executor", "docker", "swarmd.engine.runtimes", "runc,nvidia");

  private static Host host(Map<String, String> labels) {
    Node.Builder node = Node.newBuilder().setId("n").setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY));
    node.getDescriptionBuilder().getEngineBuilder().putAllLabels(labels);
    Hosts hosts = new Hosts();
    hosts.describe(node.build());
    return hosts.all().iterator().next();
  }

  private static Host engine(String label, String value) {
    Map<String, String> labels = new TreeMap<>(ENGINE);
    labels.put(label, value);
    return host(labels);
  }

  private static Filter filter(String label, String value) {
    Task.Builder task = Task.newBuilder();
    task.getServiceAnnotationsBuilder().putLabels(label, value);
    return new Filters.GpuFilter(NodeRules.SETTINGS.of(task.build(), Optional.empty()).orElseThrow(), GpuChoice.of(task.build()));
  }

  @Test
  @Tag("compose-files-23")
  void reportsPendingReasonWithOnlyStockEngines() {
    Task.Builder task = Task.newBuilder();
    task.getServiceAnnotationsBuilder().putLabels("swarmd.privileged", "true").putLabels("swarmd.shm-size", "64m");
    Filters filters = Filters.of(task.build());
    Host stock = host(Map.of());
    int failed = filters.firstFailed(stock);
    Reason reason = filters.reason(failed, stock);
    assertThat(filters.noSuitableNode(Map.of(reason, 2))).isEqualTo("swarmd.privileged=true, swarmd.shm-size=64m: "
        + "no suitable node (no swarmd: labels of the service not satisfied on 2 nodes)");
  }

  @Test
  void ignoresOtherLabels() {
    Task.Builder task = Task.newBuilder();
    task.getServiceAnnotationsBuilder().putLabels("swarmd.privileged", "false").putLabels("swarmd.avoid", "spot");
    assertThat(NodeRules.SETTINGS.of(task.build(), Optional.empty())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "swarmd.gpus    | all                    | swarmd.gpus | 0  | no GPU",
      "swarmd.gpus    | all                    | swarmd.gpus | 1  | ''",
      "swarmd.gpus    | 2                      | swarmd.gpus | 1  | only 1 of 2 GPUs",
      "swarmd.gpus    | device=0,1             | swarmd.gpus | 2  | ''",
      "swarmd.runtime | nvidia                 | a | b            | ''",
      "swarmd.runtime | runsc                  | a | b            | no runtime runsc",
      "swarmd.runtime | io.containerd.runsc.v1 | a | b            | ''",
      "swarmd.annotations | a=b | swarmd.engine.api | 1.41        | Docker Engine too old for swarmd.annotations",
      "swarmd.annotations | a=b | swarmd.engine.api | 1.43        | ''",
      "swarmd.devices | x.com/toy=one | swarmd.engine.api | 1.41  | Docker Engine too old for swarmd.devices",
      "swarmd.devices | /dev/dri | swarmd.engine.api | 1.41       | ''",
      "swarmd.ipc     | host     | executor | process             | ''",
      "swarmd.ipc     | private  | executor | process             | no Docker Engine for swarmd.ipc",
      "swarmd.devices | /dev/a:/dev/b | executor | process        | no Docker Engine for swarmd.devices"})
  void nodeMustSupportRequestedSettings(String label, String value, String has, String valueOfNode, String cause) {
    assertThat(filter(label, value).cause(engine(has, valueOfNode))).isEqualTo(cause);
  }

  @Test
  void nodesOfEarlierReleasesIgnoreTheLabels() {
    assertThat(filter("swarmd.ipc", "host").cause(host(Map.of("executor", "docker"))))
        .isEqualTo("swarmd is too old for swarmd.ipc");
  }
}
