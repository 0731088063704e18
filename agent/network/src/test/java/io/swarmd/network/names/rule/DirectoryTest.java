package io.swarmd.network.names.rule;

import static io.swarmd.network.names.Picture.network;
import static io.swarmd.network.names.Picture.overlay;
import static io.swarmd.network.names.Picture.task;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint.Standby;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.names.Picture;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DirectoryTest {

  private static final QueryContext ASKER = QueryContext.in(List.of(overlay("front", false)));

  private static List<IpAddress> whoIs(String name, Directory directory) {
    return directory.find(name, ASKER.networks(), ASKER.asker()).map(NameTarget::addresses).orElse(List.of());
  }

  @Test
  void followsWhatIsTold() {
    Directory before = Directory.of(Picture.of(network("front"), task("front", "", List.of("one"), "10.0.1.11/24")));
    assertThat(whoIs("one", before)).hasSize(1);

    Directory after = before.after(Picture.of(network("front"), task("front", "", List.of("two"), "10.0.1.12/24")));
    assertThat(whoIs("one", after)).isEmpty();
    assertThat(whoIs("two", after)).hasSize(1);
    assertThat(whoIs("one", before)).hasSize(1);
    assertThat(whoIs("two", after.after(Picture.of()))).isEmpty();
  }

  private static NetworkChange standby(Standby standby, String name, String address) {
    NetworkChange.Builder task = Picture.endpoint("front", "web", "n1", false, List.of(name), address).toBuilder();
    task.getEndpointBuilder().setStandby(standby);
    return task.build();
  }

  @Test
  @Tag("looks-after-itself-32")
  void onlyTheVersionThatWaitsIsNext() {
    NetworkChange web = Picture.service("front", List.of("web", "www"));
    NetworkChange serving = task("front", "web", List.of("blue"), "10.0.1.11/24");
    NetworkChange kept = standby(Standby.KEPT, "red", "10.0.1.13/24");
    Directory waits = Directory.of(
        Picture.of(network("front"), web, serving, kept, standby(Standby.NEXT, "green", "10.0.1.12/24")));

    assertThat(whoIs("next.web", waits)).hasSize(1).isEqualTo(whoIs("green", waits)).isEqualTo(whoIs("next.www", waits));
    assertThat(whoIs("tasks.web", waits)).hasSize(1).isEqualTo(whoIs("blue", waits)).isEqualTo(whoIs("web", waits));
    assertThat(whoIs("next.web", waits.after(Picture.of(network("front"), web, serving, kept)))).isEmpty();
  }

  @Test
  void knowsWhoIsBehindAnAddress() {
    Directory directory = Directory.of(Picture.of(network("front"), network("back"), network("other"),
        task("front", "", List.of("one"), "10.0.1.11/24"), task("back", "", List.of("one"), "10.0.2.11/24")));

    assertThat(directory.taskAt("front", IpAddress.parse("10.0.1.11").orElseThrow())).contains("one");
    assertThat(directory.taskAt("back", IpAddress.parse("10.0.1.11").orElseThrow())).isEmpty();
    assertThat(directory.stranger("one", "front").networks())
        .extracting(QueryContext.SeenNetwork::name).containsExactly("back", "front");
    assertThat(directory.stranger("", "front").networks())
        .extracting(QueryContext.SeenNetwork::name).containsExactly("front");
  }
}
