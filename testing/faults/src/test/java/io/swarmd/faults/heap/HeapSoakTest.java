package io.swarmd.faults.heap;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.RemoveConfigRequest;
import io.swarmd.api.v1.ListRoutesRequest;
import io.swarmd.api.v1.ListStatusesRequest;
import io.swarmd.api.v1.RoutesGrpc;
import io.swarmd.api.v1.StatusesGrpc;
import io.swarmd.faults.cluster.Daemon;
import io.swarmd.faults.cluster.Polling;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.store.local.StoreLimits;
import io.swarmd.testtools.CallDeadline;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Removed services and stacks leave nothing in the heap of a leader, a follower or a worker (docs/reference/jvm.md). */
@Tag("soak")
@Needs("docker")
@Timeout(1800)
class HeapSoakTest {

  /** For two stacks, there is an application of eight services that are in no stack. */
  private static final int STACKS = Integer.getInteger("heap.stacks", 500);
  private static final int WARM_UP_STACKS = 6;
  private static final int CLIENTS = 30;
  private static final int APPLICATIONS_PER_LISTING = 20;
  private static final int MAX_GROWTH_MIB = 5;
  private static final long HISTORY_BYTES = StoreLimits.DEFAULT.historyBytes();
  private static final int FILLER_BYTES = 100_000;

  private final Map<String, Daemon> nodes = new LinkedHashMap<>();
  private ManagedChannel socket;
  private Channel channel;

  @BeforeEach
  void startSwarm(@TempDir Path directory) throws IOException {
    for (String name : List.of("leader", "follower", "worker")) {
      nodes.put(name, new Daemon(directory.resolve(name), "hollow"));
    }
    Daemon leader = nodes.get("leader");
    leader.enter("init");
    nodes.get("follower").join(leader, "manager");
    nodes.get("worker").join(leader, "worker");
    socket = ControlSocket.channel(leader.controlSocket()).build();
    channel = ClientInterceptors.intercept(socket, new CallDeadline(Waits.WAIT_TIMEOUT_SECONDS));
  }

  @AfterEach
  void stopSwarm() {
    nodes.values().forEach(Daemon::close);
    if (socket != null) {
      socket.shutdownNow();
    }
  }

  @Test
  void removedObjectsLeaveNothingInMemory() {
    churn("warm", WARM_UP_STACKS);
    Map<String, LiveHeap> warm = measure("after the warm-up");
    replaceHistory();
    Map<String, LiveHeap> before = measure("and with a history of configs");

    churn("app", STACKS);
    awaitNoGrowth(warm, (double) (HISTORY_BYTES >> 20), "after " + STACKS + " stacks");
    replaceHistory();
    awaitNoGrowth(before, 0, "and with a history of configs");
    nodes.get("leader").await("node inspect self --format {{.ManagerStatus.Leader}}", "true");
  }

  private void churn(String prefix, int stacks) {
    ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
    try {
      IntStream.range(0, stacks + stacks / 2).mapToObj(number -> CompletableFuture.runAsync(() -> run(prefix, number), clients))
          .toList().forEach(CompletableFuture::join);
    } finally {
      clients.shutdownNow();
    }
    ControlGrpc.ControlBlockingStub control = ControlGrpc.newBlockingStub(channel);
    Polling.until("the removal of all tasks and of the proxy",
        () -> control.listTasks(ListTasksRequest.getDefaultInstance()).getTasksCount() == 0
            && control.listServices(ListServicesRequest.getDefaultInstance()).getServicesCount() == 0);
  }

  private void run(String prefix, int number) {
    Application application = new Application(channel, prefix + number, number % 3 != 0);
    application.create();
    application.update();
    if (number % APPLICATIONS_PER_LISTING == 0) {
      assertThat(StatusesGrpc.newBlockingStub(channel)
          .listStatuses(ListStatusesRequest.newBuilder().setWithForecast(true).build()).hasForecast()).isTrue();
      assertThat(RoutesGrpc.newBlockingStub(channel).listRoutes(ListRoutesRequest.getDefaultInstance()).getRoutesList())
          .isNotEmpty();
    }
    application.remove();
  }

  /** Gives the managers' recent changes the same content for both measurements, so that they cannot hide a leak. */
  private void replaceHistory() {
    ControlGrpc.ControlBlockingStub control = ControlGrpc.newBlockingStub(channel);
    CreateConfigRequest.Builder filler = CreateConfigRequest.newBuilder();
    filler.getSpecBuilder().setData(ByteString.copyFrom(new byte[FILLER_BYTES])).getAnnotationsBuilder().setName("filler");
    for (long written = 0; written <= HISTORY_BYTES; written += 2 * FILLER_BYTES) {
      String id = control.createConfig(filler.build()).getConfig().getId();
      control.removeConfig(RemoveConfigRequest.newBuilder().setConfigId(id).build());
    }
  }

  private Map<String, LiveHeap> measure(String moment) {
    Map<String, LiveHeap> heaps = new LinkedHashMap<>();
    nodes.forEach((name, node) -> heaps.put(name, LiveHeap.of(node.pid())));
    heaps.forEach((name, heap) -> System.out.printf(Locale.ROOT, "%s, %s: %.1f MiB, %.1f without byte arrays%n", moment, name,
        heap.mebibytes(), heap.mebibytesWithoutByteArrays()));
    return heaps;
  }

  /**
   * Waits, as some results are cached for a few seconds.
   *
   * @param historyMebibytes by how much the managers' recent changes may have grown
   */
  private void awaitNoGrowth(Map<String, LiveHeap> before, double historyMebibytes, String moment) {
    Waits.await().pollDelay(Duration.ZERO).pollInterval(Duration.ofSeconds(10))
        .untilAsserted(() -> measure(moment).forEach((name, heap) -> {
          LiveHeap earlier = before.get(name);
          boolean isManager = !name.equals("worker");
          double limit = MAX_GROWTH_MIB + (isManager ? historyMebibytes : 0);
          String growth = "growth of the " + name + " in MiB, by class:\n" + heap.growthSince(earlier);
          assertThat(heap.mebibytes() - earlier.mebibytes()).as("%s", growth).isLessThan(limit);
        }));
  }
}
