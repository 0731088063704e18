package io.swarmd.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.swarmd.api.Config;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.store.ReplicatedLog.Stored;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Directories that Docker Engine 20.10 wrote for a swarm with one node, created for this test and then discarded; copied while
 * the Engine ran, right after it had answered. The ids are those that it reported.
 */
@Tag("longer")
class RecordedSwarmTest {

  private static final Path RECORDED = Path.of("src/test/resources/recorded");
  private static final String UNLOCK_KEY = "SWMKEY-1-PiRtvkNrXyqwtmY44OdkhxJdDc8YWFBjKdk+VcemmBE";

  private static <T extends Message> List<T> all(EngineSwarm swarm, Class<T> kind) {
    return swarm.objects().stream().map(Stored::object).filter(kind::isInstance).map(kind::cast).toList();
  }

  @Test
  @Tag("takeover-1")
  void newSwarmHasAllAcknowledgedWrites() {
    EngineSwarm swarm = EngineSwarmReader.read(RECORDED.resolve("young"), Optional.empty());
    assertThat(all(swarm, Secret.class)).extracting(Secret::getId)
        .containsExactly("jj2rzh8dysfyxnfo6vnx4x8w7", "t3at6i1753a2xl4o1cdn1b4ko");
    assertThat(all(swarm, Secret.class)).extracting(secret -> secret.getSpec().getData().toStringUtf8())
        .containsExactly("last", "hush");
    assertThat(all(swarm, Config.class)).extracting(Config::getId).containsExactly("o8mewubsrzqyn5wqt9l1ab3kv");
    assertThat(all(swarm, Service.class)).extracting(Service::getId).containsExactly("v9xujke2od0q9wbbu2m6cc07g");
    assertThat(all(swarm, Network.class)).extracting(network -> network.getSpec().getAnnotations().getName())
        .contains("back", "ingress");
    assertThat(swarm.cluster().getRootCa().getCaKey()).isNotEmpty();
    assertThat(swarm.self().address()).isEqualTo("198.51.100.2:2377");
    assertThat(swarm.others()).isEmpty();
  }

  @Test
  @Tag("takeover-3")
  @Tag("longer")
  void aLockedSwarmWithASnapshot() {
    EngineSwarm swarm = EngineSwarmReader.read(RECORDED.resolve("locked"), Optional.of(UnlockKey.parse(UNLOCK_KEY)));
    assertThat(all(swarm, Secret.class)).extracting(Secret::getId).containsExactly("f8ca2r4sg9difth9u5st2kk6o",
        "jj2rzh8dysfyxnfo6vnx4x8w7", "t3at6i1753a2xl4o1cdn1b4ko");
    assertThat(all(swarm, Config.class)).extracting(config -> config.getSpec().getAnnotations().getName())
        .containsExactlyInAnyOrder("colour", "c1", "c2", "c4", "c5", "c6");
    assertThat(all(swarm, Node.class)).singleElement()
        .satisfies(node -> assertThat(node.getSpec().getAnnotations().getLabelsMap()).containsEntry("zone", "a"));
  }
}
