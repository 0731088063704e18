package io.swarmd.network.names.rule;

import static io.swarmd.network.names.NetworkStateFixtures.network;
import static io.swarmd.network.names.NetworkStateFixtures.overlay;
import static io.swarmd.network.names.NetworkStateFixtures.service;
import static io.swarmd.network.names.NetworkStateFixtures.task;
import static io.swarmd.network.names.NetworkStateFixtures.taskIn;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.service.Stack;
import io.swarmd.network.names.NetworkStateFixtures;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two stacks with a service "db" in a shared network, whose name comes first in the search order. */
class OwnStackTest {

  private static final List<NetworkChange> LIVE = List.of(network("shared"), network("staging_default"),
      database("live", "shared", "10.0.1.2"), task("shared", "live_db", List.of("live_db.1"), "10.0.1.12/24"));

  private static NetworkChange database(String stack, String network, String... virtualAddresses) {
    NetworkChange.Builder change = service(network, List.of(stack + "_db", "db", "postgres"), virtualAddresses).toBuilder();
    change.getServiceBuilder().setStack(stack);
    return change.build();
  }

  private static Directory with(NetworkChange... more) {
    return Directory.of(NetworkStateFixtures.of(Stream.concat(LIVE.stream(), Stream.of(more)).toArray(NetworkChange[]::new)));
  }

  private static List<String> resolve(String name, String stack, Directory directory) {
    Task.Builder caller = taskIn("app", overlay("shared", false), overlay("staging_default", false)).toBuilder();
    caller.getServiceAnnotationsBuilder().putLabels(Stack.LABEL, stack);
    return resolve(name, QueryContext.of(caller.build()), directory);
  }

  private static List<String> resolve(String name, QueryContext context, Directory directory) {
    return directory.find(name, context.networks(), context.requester()).orElseThrow().addresses().stream()
        .map(IpAddress::toString).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"shared", "staging_default"})
  void aShortNameMeansTheServiceOfTheOwnStack(String network) {
    Directory running =
        with(database("staging", network, "10.0.1.3"), task(network, "staging_db", List.of("staging_db.1"), "10.0.1.13/24"));

    assertThat(resolve("db", "staging", running)).containsExactly("10.0.1.3").isEqualTo(resolve("postgres", "staging", running));
    assertThat(resolve("tasks.db", "staging", running)).containsExactly("10.0.1.13");
    assertThat(resolve("db", "live", running)).containsExactly("10.0.1.2");
    assertThat(resolve("live_db", "staging", running)).containsExactly("10.0.1.2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"shared", "staging_default"})
  void alsoWhileThatHasNoTasks(String network) {
    assertThat(resolve("db", "staging", with(database("staging", network, "10.0.1.3")))).containsExactly("10.0.1.3");
    assertThat(resolve("tasks.db", "staging", with(database("staging", network, "10.0.1.3")))).isEmpty();
    assertThat(resolve("db", "staging", with(database("staging", network)))).as("dnsrr").isEmpty();
  }

  @Test
  void otherCallersFindAllServicesWithTheName() {
    Directory both =
        with(database("staging", "shared", "10.0.1.3"), task("shared", "staging_db", List.of("staging_db.1"), "10.0.1.13/24"));

    assertThat(resolve("db", "", both)).containsExactlyInAnyOrder("10.0.1.2", "10.0.1.3");
    assertThat(resolve("db", "monitoring", both)).containsExactlyInAnyOrder("10.0.1.2", "10.0.1.3");
    assertThat(resolve("db", both.contextOfUnknownTask("staging_db.1", "shared"), both)).containsExactly("10.0.1.3");
  }
}
