package io.swarmd.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.DockerClient;
import io.grpc.Channel;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.embed.Swarm;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.RegisterExtension;

/** These tests run concurrently, as configured in junit-platform.properties. */
@Tag("longer")
class WithSwarmTest {

  private static final Set<Swarm> SHARED = ConcurrentHashMap.newKeySet();
  private static final Set<Swarm> OWN = ConcurrentHashMap.newKeySet();
  private static final Set<Swarm> REGISTERED = ConcurrentHashMap.newKeySet();
  private static final Set<Swarm> REGISTERED_PER_TEST = ConcurrentHashMap.newKeySet();

  @AfterAll
  static void eachClassOrTestHadASwarmWhichIsClosed() {
    assertThat(SHARED).hasSize(1);
    assertThat(OWN).hasSize(4);
    assertThat(REGISTERED).hasSize(1);
    assertThat(REGISTERED_PER_TEST).hasSize(2);
    for (Set<Swarm> swarms : Set.of(SHARED, OWN, REGISTERED, REGISTERED_PER_TEST)) {
      assertThat(swarms).allSatisfy(swarm -> assertThatThrownBy(swarm::docker).hasMessage("the swarm is closed"));
    }
  }

  @Nested
  @WithSwarm(managers = 3, workers = 2)
  class AnnotatedClass {

    @RepeatedTest(2)
    void itsTestsShareASwarm(Swarm swarm) {
      assertThat(swarm.nodes()).hasSize(5);
      SHARED.add(swarm);
    }

    @Test
    void clientsAreOfTheSameSwarm(Swarm swarm, DockerClient docker, Channel managers) {
      SHARED.add(swarm);
      assertThat(docker.listSwarmNodesCmd().exec()).hasSize(5);
      assertThat(ControlGrpc.newBlockingStub(managers).listNodes(ListNodesRequest.getDefaultInstance()).getNodesList())
          .hasSize(5);
    }

    @Test
    @WithSwarm
    void aTestMayHaveAnother(Swarm swarm) {
      assertThat(swarm.nodes()).hasSize(1);
      OWN.add(swarm);
    }

    @Nested
    class WithinIt {

      @Test
      void nestedTestsShareItToo(Swarm swarm) {
        SHARED.add(swarm);
      }
    }
  }

  @Nested
  @WithSwarm(lifecycle = Lifecycle.PER_METHOD)
  class AnnotatedForEachTest {

    private Swarm before;

    @BeforeEach
    void prepare(Swarm swarm) {
      before = swarm;
    }

    @RepeatedTest(3)
    void eachTestHasItsOwn(Swarm swarm) {
      assertThat(swarm).isSameAs(before);
      OWN.add(swarm);
    }
  }

  @Nested
  class Registered {

    @RegisterExtension
    static final SwarmExtension SWARM = SwarmExtension.of(Swarm.builder().workers(1));

    @RepeatedTest(2)
    void aStaticOneIsShared(Swarm swarm) {
      assertThat(swarm.nodes()).hasSize(2);
      REGISTERED.add(swarm);
    }
  }

  @Nested
  class RegisteredForEachTest {

    @RegisterExtension
    final SwarmExtension swarms = SwarmExtension.of(Swarm.builder());

    @RepeatedTest(2)
    void anotherIsMadeAnew(Swarm swarm) {
      REGISTERED_PER_TEST.add(swarm);
    }
  }
}
