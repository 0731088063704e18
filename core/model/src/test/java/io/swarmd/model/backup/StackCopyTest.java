package io.swarmd.model.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Mount;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.route.Route;
import io.swarmd.model.service.Stack;
import io.swarmd.model.startorder.StartOrder;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StackCopyTest {

  private static final StackCopy COPY = new StackCopy("shop", "trial");
  private static final Set<String> RESTORED = Set.of("shop_db", "shop:/srv/data");

  private static ServiceSpec.Builder service() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("shop_web").putLabels(Stack.LABEL, "shop");
    return spec;
  }

  @ParameterizedTest
  @CsvSource({"VOLUME, shop_db, false, trial_db", "VOLUME, shop_db, true, trial_db", "VOLUME, external, false, trial_external",
      "VOLUME, fonts, true, fonts", "VOLUME, {{.Service.Name}}-{{.Task.Slot}}, false, trial_web-{{.Task.Slot}}",
      "BIND, /srv/data, true, /srv/swarmd-copies/trial/srv/data", "BIND, /srv/data/a, true, /srv/swarmd-copies/trial/srv/data/a",
      "BIND, /srv/logs, false, /srv/swarmd-copies/trial/srv/logs", "BIND, /srv/site, true, /srv/site",
      "BIND, /etc/localtime, false, /etc/localtime", "CLUSTER, shared, false, trial_shared"})
  void writesToNothingOfTheOriginal(Mount.Type type, String source, boolean isReadOnly, String expected) {
    ServiceSpec.Builder spec = service();
    spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(type).setSource(source).setReadonly(isReadOnly);

    assertThat(COPY.service(spec.build(), Map.of(), RESTORED).getTask().getContainer().getMounts(0).getSource())
        .isEqualTo(expected);
  }

  @Test
  void volumeLosesTheOptionsThatLeadToTheOriginalsFiles() {
    ServiceSpec.Builder spec = service();
    spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME).setSource("shop_db")
        .getVolumeOptionsBuilder().getDriverConfigBuilder().putOptions("device", "/srv/db").putOptions("o", "bind");

    assertThat(COPY.service(spec.build(), Map.of(), RESTORED).toString()).doesNotContain("/srv/db");
  }

  @Test
  void getsNoTrafficOfTheOriginal() {
    ServiceSpec.Builder spec = service();
    spec.getAnnotationsBuilder().putLabels(Route.LABEL, "shop.example.com").putLabels("traefik.enable", "true")
        .putLabels(StartOrder.LABEL, "shop_db:service_healthy,workshop_db");
    spec.getEndpointBuilder().addPortsBuilder().setPublishedPort(80);
    spec.getTaskBuilder().addNetworksBuilder().setTarget("own").addAliases("web");
    spec.getTaskBuilder().addNetworksBuilder().setTarget("external");

    ServiceSpec copy = COPY.service(spec.build(), Map.of("own", "copied"), RESTORED);

    assertThat(copy.getAnnotations().getName()).isEqualTo("trial_web");
    assertThat(copy.getAnnotations().getLabelsMap())
        .isEqualTo(Map.of(Stack.LABEL, "trial", StartOrder.LABEL, "trial_db:service_healthy,workshop_db"));
    assertThat(copy.getEndpoint().getPortsList()).isEmpty();
    assertThat(copy.getTask().getNetworksList()).extracting(NetworkAttachmentConfig::getTarget).containsExactly("copied");
  }
}
