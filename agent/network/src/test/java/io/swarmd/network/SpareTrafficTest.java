package io.swarmd.network;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.mesh.GatewayBridge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pre-created namespaces in the real kernel, with outside connections. */
@Tag("longer")
class SpareTrafficTest extends OverlayMachines {

  private static final int CONCURRENT_TASKS = 50;

  @BeforeEach
  void enableOutboundLinks() {
    Kernel kernel = kernels.get(1);
    nodes.get(1).close();
    nodes.put(1, machines.start(1, kernel, new NetworkServices(recorder, recorder, new GatewayBridge(kernel))));
  }

  /** Returns the node's interfaces that lead to its tasks. There is one more than there are tasks. */
  private Set<String> outboundLinks() {
    return kernels.get(1).own().links().stream().map(Link::name).filter(name -> name.startsWith("swarmd-g"))
        .filter(name -> !name.equals("swarmd-gw")).collect(Collectors.toSet());
  }

  @Test
  void taskInPooledNamespaceHasConnectivity() throws IOException {
    NetworkNamespace first = run(1, 5);
    await().until(() -> outboundLinks().size() == 2);
    Set<String> before = outboundLinks();
    List<String> made = openNamespaces();

    NetworkNamespace taken = run(1, 6);

    // The node may already have created the next one.
    assertThat(outboundLinks()).containsAll(before);
    assertThat(made).as("it was made before").contains("net:[" + Files.getAttribute(taken.path(), "unix:ino") + "]");
    NetworkNamespace other = run(2, 7);
    update(6, 7);
    awaitResponse(taken, "10.0.7.7", "7");
    assertThat(Greeter.query(other, "10.0.7.6")).isEqualTo("6");
    assertThat(Greeter.query(first, "fd00:7::6")).isEqualTo("6");
    awaitResponse(first, VIRTUAL, "6");
    awaitResponse(taken, VIRTUAL, "7");
    await().until(() -> outboundLinks().size() == 3);
  }

  @Test
  void updatesContinueAfterTaskIsRejected() throws IOException {
    NetworkNamespace first = run(1, 5);
    await().until(() -> outboundLinks().size() == 2);
    recorder.reject("task6");
    assertThatThrownBy(() -> nodes.get(1).open(task(6))).hasMessageContaining("already in use");

    run(2, 7);
    update(7);

    awaitResponse(first, VIRTUAL, "7");
  }

  @Test
  void nothingIsLeftOfFiftyTasksAtOnce() throws IOException {
    run(1, 5);
    await().until(() -> outboundLinks().size() == 2);
    int before = openNamespaces().size();
    List<Integer> hosts = IntStream.range(100, 100 + CONCURRENT_TASKS).boxed().toList();

    hosts.parallelStream().forEach(host -> nodes.get(1).open(task(host)));

    assertThat(kernels.get(1).names(new KernelNames(machines.id(1)).taskPrefix())).hasSize(CONCURRENT_TASKS + 1);
    await().until(() -> outboundLinks().size() == CONCURRENT_TASKS + 2);
    hosts.parallelStream().forEach(host -> nodes.get(1).release("task" + host));
    await().until(() -> outboundLinks().size() == 2);
    // The garbage collector may close files leaked by other tests meanwhile.
    await().untilAsserted(() -> assertThat(openNamespaces()).hasSizeLessThanOrEqualTo(before));
    nodes.get(1).close();
    await().until(() -> outboundLinks().size() == 1);
  }

  /** Returns the network namespace of each file that this process has open for one. */
  private static List<String> openNamespaces() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
      return files.map(file -> {
        try {
          return Files.readSymbolicLink(file).toString();
        } catch (NoSuchFileException closed) {
          return "";
        } catch (IOException failed) {
          throw new IllegalStateException(failed);
        }
      }).filter(target -> target.startsWith("net:")).toList();
    }
  }
}
