package io.swarmd.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Mount;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.feature.Need;
import io.swarmd.model.label.AdviceRule;
import io.swarmd.model.label.KnownLabels;
import io.swarmd.model.label.UnversionedLabels;
import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Released labels keep their rules, above all those for teams. A new label needs no line in the file. */
class ReleasedLabelRulesTest {

  private static final List<String> VALUES = List.of("", "true", "false", "host", "none", "private", "move", "2", "64m", "z",
      "/dev/dri", "/dev/sda", "a=b", "weight=300", "c 1:3 mr", "127.0.0.1", "@daily", "blue-green");

  @Test
  void everyLabelKeepsItsRules() throws IOException {
    List<String> released = Files.readAllLines(Checkout.file("core/model/src/test/resources/label-rules.txt"));

    assertThat(released).isNotEmpty().allSatisfy(line -> assertThat(rules(line.split(" ")[0])).isEqualTo(line));
  }

  private static String rules(String label) {
    Service plain = Service.newBuilder().setSpec(spec("team", "blue")).build();
    Task running = Task.newBuilder().setSpec(plain.getSpec().getTask()).setServiceAnnotations(plain.getSpec().getAnnotations())
        .build();
    ServiceSpec onHost = spec(label, "host");
    return String.join(" | ", label,
        "rejected " + when(label, spec -> KnownLabels.validate(spec).isPresent()),
        "members " + when(label, spec -> MemberLabels.ofService(member(spec), spec.getAnnotations()).isEmpty()),
        MemberLabels.ofService(member(onHost), onHost.getAnnotations()).orElse("-"),
        MemberLabels.ofOthers(member(onHost), onHost.getAnnotations().getLabelsMap()).orElse("-"),
        UnversionedLabels.isUnversioned(label) ? "no version" : "version",
        "replaces " + when(label, spec -> new TaskDrift(plain.toBuilder().setSpec(spec).build(), _ -> Optional.empty())
            .dirty(running)),
        "advice " + when(label, spec -> AdviceRule.concerns(spec.toBuilder().clearEndpoint().clearTask().build())),
        "managers " + Need.ofLabels(plain, onHost).map(need -> need.release().number()).orElse(1),
        "nodes " + KnownLabels.neededByNodes(onHost.getAnnotations()).map(known -> known.since().number()).orElse(1));
  }

  /** The values for which a rule holds. */
  private static String when(String label, Predicate<ServiceSpec> rule) {
    var holds = VALUES.stream().collect(Collectors.partitioningBy(value -> rule.test(spec(label, value))));
    return holds.get(false).isEmpty() ? "always" : holds.get(true).isEmpty() ? "never"
        : holds.get(true).size() < holds.get(false).size() ? "for " + holds.get(true) : "but for " + holds.get(false);
  }

  private static Member member(ServiceSpec spec) {
    return new Member(MemberRulesTest.POLICY, MemberRulesTest.POLICY.message().getTeams(0), MemberRulesTest.OBJECTS, spec);
  }

  private static ServiceSpec spec(String label, String value) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("shop_web").putLabels(label, value);
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getEndpointBuilder().addPortsBuilder().setTargetPort(80).setPublishedPort(8000);
    spec.getTaskBuilder().getContainerBuilder().setImage("nginx")
        .addMountsBuilder().setType(Mount.Type.VOLUME).setSource("media");
    return spec.build();
  }
}
