package io.swarmd.model.drift;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.Version;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A task is replaced when its service's spec changes in meaning, not when it is only written differently. */
class SameMeaningTest {

  @ParameterizedTest
  @CsvSource(delimiter = ';', quoteCharacter = '`', value = {
      "container { healthcheck { test: 'CMD' } };"
          + "container { healthcheck { test: 'CMD' interval {} timeout {} start_period {} start_interval {} } }",
      "container { image: 'a' };"
          + "container { image: 'a' healthcheck {} pull_options {} dns_config {} privileges { seccomp {} } }",
      "container { image: 'a' }; container { image: 'a' stop_grace_period { seconds: 10 } }",
      "container {}; container {} resources { limits {} reservations {} } placement {}",
      "container {}; container {} restart { condition: ANY delay { seconds: 5 } window {} }",
      "container { mounts { target: '/a' } }; container { mounts { target: '/a' volume_options { driver_config {} } } }"
  })
  void omittedEqualsZeroEmptyAndDefault(String one, String other) throws TextFormat.ParseException {
    assertThat(replaced(one, other)).isFalse();
    assertThat(replaced(other, one)).isFalse();
  }

  @ParameterizedTest
  @CsvSource(delimiter = ';', quoteCharacter = '`', value = {
      "container { mounts { source: '/x' target: '/b' } mounts { source: '/y' target: '/a' } };"
          + "container { mounts { source: '/y' target: '/a' } mounts { source: '/x' target: '/b' } }",
      "container { env: 'B=1' env: 'A=2' }; container { env: 'A=2' env: 'B=1' }",
      "container { hosts: '1.1.1.1 b' hosts: '1.1.1.2 a' }; container { hosts: '1.1.1.2 a' hosts: '1.1.1.1 b' }",
      "container { groups: 'b' groups: 'a' }; container { groups: 'a' groups: 'b' }",
      "container { secrets { file { name: 'b' } } secrets { file { name: 'a' } } };"
          + "container { secrets { file { name: 'a' } } secrets { file { name: 'b' } } }",
      "container { capability_add: 'B' capability_add: 'A' }; container { capability_add: 'A' capability_add: 'B' }",
      "networks { target: 'b' aliases: 'y' aliases: 'x' } networks { target: 'a' };"
          + "networks { target: 'a' } networks { target: 'b' aliases: 'x' aliases: 'y' }",
      "placement { constraints: 'node.id!=b' constraints: 'node.id!=a' };"
          + "placement { constraints: 'node.id!=a' constraints: 'node.id!=b' }"
  })
  void ignoresInsignificantOrder(String one, String other) throws TextFormat.ParseException {
    assertThat(replaced(one, other)).isFalse();
  }

  @ParameterizedTest
  @CsvSource(delimiter = ';', quoteCharacter = '`', value = {
      "container { args: 'a' args: 'b' }; container { args: 'b' args: 'a' }",
      "container { env: 'A=1' env: 'A=2' }; container { env: 'A=2' env: 'A=1' }",
      "container { hosts: '1.1.1.1 a' hosts: '1.1.1.2 a' }; container { hosts: '1.1.1.2 a' hosts: '1.1.1.1 a' }",
      "container { dns_config { nameservers: 'a' nameservers: 'b' } };"
          + "container { dns_config { nameservers: 'b' nameservers: 'a' } }",
      "container {}; container { init {} }",
      "container {}; container { stop_grace_period {} }",
      "container {}; container {} log_driver {}",
      "container {}; container {} restart {}",
      "container {} restart { condition: ANY }; container {} restart { condition: ANY delay {} }",
      "container { healthcheck { interval {} } }; container { healthcheck { interval { seconds: 1 } } }"
  })
  void detectsSemanticChanges(String one, String other) throws TextFormat.ParseException {
    assertThat(replaced(one, other)).isTrue();
  }

  @Test
  void publishedPortsHaveNoOrder() throws TextFormat.ParseException {
    ServiceSpec one = spec("endpoint { ports { target_port: 80 } ports { target_port: 53 protocol: UDP } }");
    ServiceSpec same = spec("endpoint { ports { target_port: 53 protocol: UDP } ports { target_port: 80 } }");
    ServiceSpec other = spec("endpoint { ports { target_port: 53 } ports { target_port: 80 } }");

    assertThat(replaced(one, same)).isFalse();
    assertThat(replaced(one, other)).isTrue();
  }

  private static boolean replaced(String has, String asked) throws TextFormat.ParseException {
    return replaced(spec("task {" + has + "}"), spec("task {" + asked + "}"));
  }

  private static boolean replaced(ServiceSpec has, ServiceSpec asked) {
    Task.Builder task = Task.newBuilder().setSpec(has.getTask()).setSpecVersion(version(1));
    task.getEndpointBuilder().setSpec(has.getEndpoint());
    Service service = Service.newBuilder().setSpec(asked).setSpecVersion(version(2)).build();
    return new TaskDrift(service, id -> Optional.empty()).dirty(task.build());
  }

  private static ServiceSpec spec(String text) throws TextFormat.ParseException {
    return TextFormat.parse(text, ServiceSpec.class);
  }

  private static Version version(long index) {
    return Version.newBuilder().setIndex(index).build();
  }
}
