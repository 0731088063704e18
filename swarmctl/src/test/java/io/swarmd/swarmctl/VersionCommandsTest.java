package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Network;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.Version;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.SpecChange;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A service whose update failed and was rolled back. */
class VersionCommandsTest {

  private final CommandLineFixture line = new CommandLineFixture();
  private Service web = Service.newBuilder().setId("s1").setSpec(spec("web:1")).build();
  private Optional<Resource> history = Optional.empty();

  @BeforeEach
  void updates() {
    web = web.toBuilder().setMeta(web.getMeta().toBuilder().setCreatedAt(line.ago(Duration.ofDays(3)))).build();
    ServiceSpec.Builder second = spec("web:2").toBuilder();
    second.getTaskBuilder().getContainerBuilder().addEnv("MODE=fast");
    second.getTaskBuilder().addNetworksBuilder().setTarget("n1");
    line.control.networks.add(network());
    change(second.build(), Duration.ofHours(2), UpdateState.PAUSED,
        "update paused due to failure or early termination of task t9: non-zero exit (1)");
    change(spec("web:1"), Duration.ofHours(1), UpdateState.COMPLETED, "update completed");
    line.control.services.add(web);
    line.control.resources.add(history.orElseThrow());
  }

  @AfterEach
  void close() {
    line.close();
  }

  private static Network network() {
    Network.Builder network = Network.newBuilder().setId("n1");
    network.getSpecBuilder().getAnnotationsBuilder().setName("front");
    return network.build();
  }

  private static ServiceSpec spec(String image) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getReplicatedBuilder().setReplicas(2);
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    return spec.build();
  }

  private void change(ServiceSpec spec, Duration ago, UpdateState state, String message) {
    Service after = SpecChange.requested(web, spec, Version.getDefaultInstance()).build();
    history = ServiceHistory.changed(web, after, history, WireTime.instant(line.ago(ago)));
    web = after.toBuilder().setUpdateStatus(UpdateStatus.newBuilder().setState(state).setMessage(message)).build();
  }

  @Test
  void historyShowsChangesTimesAndResults() {
    assertThat(line.shows("service", "history", "web").lines().map(String::stripTrailing)).containsExactly(
        "Version  Since        Changes                               Update",
        "-------  -----        -------                               ------",
        "1        3 days ago",
        "2        2 hours ago  env MODE, image web:2, network front  paused: task t9: non-zero exit (1)",
        "3        1 hour ago   as version 1                          completed");
    assertThat(line.shows("service", "history", "web", "-q")).isEqualTo("1\n2\n3\n");
    assertThat(line.shows("service", "history", "web", "--format", "json")).contains("\"image\": \"web:2\"");
  }

  @Test
  void diffShowsTheValuesOfAnyTwoVersions() {
    assertThat(line.shows("service", "diff", "web", "1", "2").lines().map(String::stripTrailing)).containsExactly(
        "Field          Before  After",
        "-----          ------  -----",
        "env MODE               fast",
        "image          web:1   web:2",
        "network front          target n1");
    assertThat(line.shows("service", "diff", "web", "--format", "{{.Field}} {{.After}}")).contains("image web:1\n");
    assertThat(line.shows("service", "diff", "web", "1", "-q")).isEmpty();
    line.fails("there is no version '7', only 1, 2, 3", "service", "diff", "web", "7");
  }

  @Test
  void rollbackNamesTheVersion() {
    line.shows("service", "rollback", "web", "--to", "2");

    UpdateServiceRequest asked = (UpdateServiceRequest) line.control.changes.getLast();
    assertThat(asked.getRollbackTo()).isEqualTo(2);
    assertThat(asked.getRollback()).isEqualTo(UpdateServiceRequest.Rollback.NONE);
    line.fails("invalid argument \"0\" for \"--to\" flag: versions start at 1", "service", "rollback", "web", "--to", "0");
  }

  @Test
  void aServiceThatNeverChangedHasOneVersion() {
    line.control.resources.clear();
    line.control.services.set(0, web.toBuilder().clearPreviousSpec().build());

    assertThat(line.shows("service", "history", "web", "-q")).isEqualTo("1\n");
    line.fails("service web has one version only", "service", "diff", "web");
  }
}
