package io.swarmd.swarmd.executor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.swarmd.executor.ExecutorChoice.EngineMembership;
import java.util.List;
import org.junit.jupiter.api.Test;

class EngineMembershipTest {

  private static boolean sharesManagerWith(String swarm, KnownManager... managers) {
    try {
      return EngineMembership.of(new ObjectMapper().readTree("{\"Name\": \"m1\", \"Swarm\": " + swarm + "}"))
          .sharesManagerWith(List.of(managers));
    } catch (JsonProcessingException impossible) {
      throw new IllegalArgumentException(impossible);
    }
  }

  @Test
  void anEngineIsInTheSwarmOfTheManagersItKnows() {
    String worker = """
        {"NodeID": "w", "LocalNodeState": "active", "RemoteManagers": [
          {"NodeID": "one", "Addr": "127.0.0.1:2377"}, {"NodeID": "two", "Addr": "198.51.100.3:2377"}]}""";
    assertThat(sharesManagerWith(worker, new KnownManager("", "198.51.100.3:2377"))).as("the address a node is to join").isTrue();
    assertThat(sharesManagerWith(worker, new KnownManager("", "localhost:2377"))).as("by name").isTrue();
    assertThat(sharesManagerWith(worker, new KnownManager("two", "198.51.100.9:4242"))).as("a manager that has moved").isTrue();
    assertThat(sharesManagerWith(worker, new KnownManager("", "198.51.100.3:4242"))).as("another swarm there").isFalse();
    assertThat(sharesManagerWith(worker, new KnownManager("three", "198.51.100.4:2377"))).isFalse();
  }

  @Test
  void anEngineInNoSwarmRunsTasksForThisNode() {
    KnownManager manager = new KnownManager("", "198.51.100.3:2377");
    assertThat(sharesManagerWith("{\"LocalNodeState\": \"inactive\", \"RemoteManagers\": null}", manager)).isFalse();
    assertThat(sharesManagerWith("null", manager)).isFalse();
  }
}
