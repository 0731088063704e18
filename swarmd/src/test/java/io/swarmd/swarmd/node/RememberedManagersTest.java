package io.swarmd.swarmd.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.identity.remote.KnownManager;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RememberedManagersTest {

  @Test
  @Timeout(60)
  void diskThatHangsDelaysTheSavesButNotTheCaller() {
    CompletableFuture<Void> thawed = new CompletableFuture<>();
    List<List<KnownManager>> saved = new CopyOnWriteArrayList<>();
    Consumer<List<KnownManager>> save = RememberedManagers.waitingBriefly(managers -> {
      thawed.join();
      saved.add(managers);
    });
    List<KnownManager> first = List.of(new KnownManager("a", "192.0.2.1:2377"));
    List<KnownManager> second = List.of(new KnownManager("b", "192.0.2.2:2377"));

    save.accept(first);
    save.accept(second);

    assertThat(saved).isEmpty();
    thawed.complete(null);
    await().untilAsserted(() -> assertThat(saved).containsExactly(first, second));
  }
}
