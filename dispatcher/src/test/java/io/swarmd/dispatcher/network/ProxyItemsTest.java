package io.swarmd.dispatcher.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.store.state.StoreState;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyItemsTest {

  @ParameterizedTest
  @CsvSource({"true, 8443", "false, 443"})
  void routesAreServedDespiteUnreadableSettings(boolean wereReadable, int httpsPort) {
    Service.Builder service = Service.newBuilder().setId("web");
    service.getSpecBuilder().getAnnotationsBuilder().setName("web").putLabels(Route.LABEL, "a.test redirect=b.test");
    Secret.Builder settings = InternalSecrets.with(ProxySecrets.SETTINGS,
        DoorSettings.newBuilder().addRoutePorts(8080).addRoutePorts(8443).build(), Optional.empty()).toBuilder();
    Topics topics = new Topics();
    ProxyItems items = new ProxyItems(topics);
    if (wereReadable) {
      items.replace(StoreState.EMPTY.with(service.build(), settings.build()));
    }

    settings.getSpecBuilder().setData(ByteString.copyFromUtf8("?"));
    items.replace(StoreState.EMPTY.with(service.build(), settings.build()));

    assertThat(topics.proxy().items().all()).anyMatch(item -> item.getRoute().getName().equals("a.test"))
        .anyMatch(item -> item.getDoor().getHttpsPort() == httpsPort);
  }
}
