package io.swarmd.dockerapi.event;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Annotations;
import io.swarmd.api.Object;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Version;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchGrpc;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Failure;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(TEST_SECONDS)
@Tag("longer")
class EventLogTest {

  /** A watch that the log has opened. */
  private record Watch(WatchRequest request, StreamObserver<WatchMessage> client) {

    void sendChange(long version, String name) {
      sendChange(version, name, Map.of());
    }

    void sendChange(long version, String name, Map<String, String> labels) {
      // The first message may still be on its way.
      synchronized (client) {
        client.onNext(WatchMessage.newBuilder().setVersion(Version.newBuilder().setIndex(version))
            .addEvents(WatchMessage.Event.newBuilder().setAction(WatchActionKind.WATCH_ACTION_CREATE).setObject(
                Object.newBuilder().setService(Service.newBuilder().setId(name).setSpec(ServiceSpec.newBuilder()
                    .setAnnotations(Annotations.newBuilder().setName(name).putAllLabels(labels)))))).build());
      }
    }

    void breaks(Status status) {
      synchronized (client) {
        client.onError(status.asRuntimeException());
      }
    }
  }

  private final BlockingQueue<Watch> watches = new LinkedBlockingQueue<>();
  private Server manager;
  private ManagedChannel channel;
  private volatile boolean managing;
  private EventLog log;

  @BeforeEach
  void start() throws IOException {
    String name = InProcessServerBuilder.generateName();
    manager = InProcessServerBuilder.forName(name).addService(new WatchGrpc.WatchImplBase() {
      @Override
      public void watch(WatchRequest request, StreamObserver<WatchMessage> client) {
        synchronized (client) {
          watches.add(new Watch(request, client));
          client.onNext(WatchMessage.getDefaultInstance());
        }
      }
    }).build().start();
    channel = InProcessChannelBuilder.forName(name).build();
    log = EventLog.start(new Managers(() -> {
      if (!managing) {
        throw new Failure(503, "no manager");
      }
      return channel;
    }), () -> new CompletableFuture<Void>().completeOnTimeout(null, 1, TimeUnit.SECONDS), TimeUnit.DAYS.toMillis(1));
  }

  @AfterEach
  void stop() {
    log.close();
    channel.shutdownNow();
    manager.shutdownNow();
  }

  private Watch watch() throws InterruptedException {
    Watch watch = watches.poll(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertThat(watch).isNotNull();
    return watch;
  }

  private List<String> names() throws InterruptedException {
    return log.from(0, 0).events().stream().map(ClusterEvent::name).toList();
  }

  @Test
  void eventsAfterPromotionAreNotMissed() throws InterruptedException {
    managing = true;
    log.catchUp();

    assertThat(watches).as("watches once caught up").hasSize(1);
    watch().sendChange(7, "web");
    await().untilAsserted(() -> assertThat(names()).containsExactly("web"));
  }

  @Test
  void workerDoesNotWaitForEvents() {
    assertThat(CompletableFuture.runAsync(log::catchUp, Thread::startVirtualThread)).succeedsWithin(WAIT_TIMEOUT);
  }

  @Test
  void brokenWatchResumes() throws InterruptedException {
    managing = true;
    Watch first = watch();
    assertThat(first.request().hasResumeFrom()).isFalse();
    first.sendChange(7, "web");
    first.breaks(Status.UNAVAILABLE);
    assertThat(watch().request().getResumeFrom().getIndex()).isEqualTo(7);
  }

  @Test
  void expiredVersionIsNotRequestedAgain() throws InterruptedException {
    managing = true;
    Watch first = watch();
    first.sendChange(7, "web");
    first.breaks(Status.UNAVAILABLE);
    watch().breaks(Status.UNKNOWN.withDescription("requested index is unavailable due to compaction"));
    assertThat(watch().request().hasResumeFrom()).isFalse();
  }

  @Test
  void keepsFewerEventsIfTheirLabelsAreLarge() throws InterruptedException {
    managing = true;
    log.catchUp();
    Watch watch = watch();
    for (int number = 1; number <= 12; number++) {
      watch.sendChange(number, "web" + number, Map.of("notes", "x".repeat(400_000)));
    }
    await().until(() -> log.next() == 12);
    assertThat(names()).hasSize(10).endsWith("web12");
  }
}
