package io.swarmd.network.names;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.network.names.NameServer.SavedNames;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("longer")
class MemoryTest {

  private static final ClusterNetworks OLD = NetworkStateFixtures.of(NetworkStateFixtures.network("front"));
  private static final ClusterNetworks NEW = NetworkStateFixtures.of(NetworkStateFixtures.network("front"),
      NetworkStateFixtures.node("n1", true),
      NetworkStateFixtures.service("front", List.of("web"), "10.0.1.2"),
      NetworkStateFixtures.task("front", "web", List.of("web.1"), "10.0.1.9/24"));

  @TempDir private Path directory;
  private Path file;

  @BeforeEach
  void choose() {
    file = directory.resolve("new").resolve("names");
  }

  @Test
  void restoresLatestState() {
    SavedNames memory = new SavedNames(file);
    assertThat(memory.load()).isEqualTo(ClusterNetworks.NOTHING);
    memory.save(OLD);
    memory.save(NEW);
    memory.write();
    assertThat(new SavedNames(file).load()).isEqualTo(NEW);
  }

  @Test
  void writesInBackground() {
    new SavedNames(file).save(NEW);
    await().until(() -> new SavedNames(file).load().equals(NEW));
  }

  @Test
  void ignoresUnreadableFile() throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "damaged");
    assertThat(new SavedNames(file).load()).isEqualTo(ClusterNetworks.NOTHING);
  }
}
