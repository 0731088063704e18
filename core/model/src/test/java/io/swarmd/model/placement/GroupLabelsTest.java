package io.swarmd.model.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.label.KnownLabels;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.oneoff.OneOff;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The labels for placement groups, shared namespaces and fixed addresses. */
class GroupLabelsTest {

  private static ServiceSpec spec(String labels, String rest) throws TextFormat.ParseException {
    ServiceSpec.Builder spec = TextFormat.parse(rest, ServiceSpec.class).toBuilder();
    Stream.of(labels.split(" ", -1)).map(label -> label.split("=", 2))
        .forEach(pair -> spec.getAnnotationsBuilder().setName("app").putLabels("swarmd." + pair[0], pair[1]));
    return spec.build();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      group=a network-of=vpn     | replicated { replicas: 2 }            | valid
      group=a/b                  | ''                                    | is not a name
      group=a                    | global {}                             | a global service on all
      group=a rebalance=true     | ''                                    | out of their group
      network-of=vpn             | ''                                    | the same label swarmd.group
      group=a network-of=        | ''                                    | is not the name of another service
      group=a pid-of=app         | ''                                    | is not the name of another service
      group=a network-of=vpn     | task { networks { target: "n" } }     | move its networks
      group=a network-of=vpn     | endpoint { ports { target_port: 1 } } | move its networks
      addresses=10.0.0.9,fd00::9 | replicated { replicas: 1 }            | valid
      addresses=10.0.0           | ''                                    | is not an IP address
      addresses=10.0.0.9         | replicated { replicas: 2 }            | run one replica
      addresses=10.0.0.9         | update { order: START_FIRST }         | remove start-first
      """)
  void managersRejectWhatCannotWork(String labels, String rest, String result) throws Exception {
    assertThat(KnownLabels.validate(spec(labels, rest)).orElse("valid")).contains(result);
  }

  @ParameterizedTest
  @CsvSource({"docker, 8, true", "docker, 5, false", "process, 8, false", "'', 0, false"})
  void onlyCurrentNodesWithAnEngineShareNamespaces(String executor, int release, boolean allowed) throws Exception {
    Node.Builder node = Node.newBuilder();
    node.getDescriptionBuilder().setRelease(release).setCanManage(release > 0).getEngineBuilder()
        .putAllLabels(executor.isEmpty() ? Map.of() : Map.of(NetworkCarrier.EXECUTOR_LABEL, executor));
    Service service = Service.newBuilder().setSpec(spec("group=a network-of=vpn", "task { container {} }")).build();
    Service command = Service.newBuilder().setSpec(OneOff.of(service, 1, "x")).build();

    assertThat(NodeRules.canRun(service, Optional.empty()).test(node.build())).isEqualTo(allowed);
    assertThat(NodeRules.canRun(command, Optional.empty()).test(node.build())).isEqualTo(allowed);
  }
}
