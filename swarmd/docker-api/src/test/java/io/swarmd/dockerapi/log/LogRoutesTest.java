package io.swarmd.dockerapi.log;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListServicesResponse;
import io.swarmd.api.LogMessage;
import io.swarmd.api.LogsGrpc;
import io.swarmd.api.Service;
import io.swarmd.api.SubscribeLogsMessage;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.http.UnixRequest;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(TEST_SECONDS)
class LogRoutesTest {

  private final CountDownLatch cancelled = new CountDownLatch(1);

  /** Sends one line and keeps the stream open. */
  private final class QuietLogs extends LogsGrpc.LogsImplBase {
    @Override
    public void subscribeLogs(SubscribeLogsRequest request, StreamObserver<SubscribeLogsMessage> observer) {
      ((ServerCallStreamObserver<?>) observer).setOnCancelHandler(cancelled::countDown);
      observer.onNext(SubscribeLogsMessage.newBuilder()
          .addMessages(LogMessage.newBuilder().setData(ByteString.copyFromUtf8("first\n"))).build());
    }
  }

  private static final class OneService extends ControlGrpc.ControlImplBase {
    @Override
    public void listServices(ListServicesRequest request, StreamObserver<ListServicesResponse> observer) {
      observer.onNext(ListServicesResponse.newBuilder().addServices(Service.newBuilder().setId("web")).build());
      observer.onCompleted();
    }
  }

  /** The first stream breaks after a line; the next one repeats that line and adds another. */
  private static final class CutLogs extends LogsGrpc.LogsImplBase {

    private final AtomicInteger streams = new AtomicInteger();

    @Override
    public void subscribeLogs(SubscribeLogsRequest request, StreamObserver<SubscribeLogsMessage> observer) {
      observer.onNext(line("first\n", 1));
      if (streams.getAndIncrement() == 0) {
        observer.onError(Status.UNAVAILABLE.withDescription("the leader has gone").asRuntimeException());
      } else {
        observer.onNext(line("second\n", 2));
        observer.onCompleted();
      }
    }

    private static SubscribeLogsMessage line(String text, int second) {
      return SubscribeLogsMessage.newBuilder().addMessages(LogMessage.newBuilder().setData(ByteString.copyFromUtf8(text))
          .setTimestamp(Timestamp.newBuilder().setSeconds(second))).build();
    }
  }

  private interface Reading {
    void with(UnixRequest requests) throws Exception;
  }

  private static void serving(LogsGrpc.LogsImplBase logs, Reading reading) throws Exception {
    Path directory = Files.createTempDirectory("api");
    Path socket = directory.resolve("s");
    String name = InProcessServerBuilder.generateName();
    Server server = InProcessServerBuilder.forName(name).addService(logs).addService(new OneService()).build().start();
    ManagedChannel channel = InProcessChannelBuilder.forName(name).build();
    Routes routes = new Routes();
    new LogRoutes(new Managers(() -> channel)).routes(routes);
    try (HttpEndpoint endpoint = HttpEndpoint.start(
        List.of(new HttpEndpoint.Listener.Unix(socket, Optional.empty())), routes, Map.of())) {
      reading.with(new UnixRequest(socket));
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
      Files.deleteIfExists(socket);
      Files.delete(directory);
    }
  }

  @Test
  @Tag("engine-37")
  void disconnectedReaderEndsTheStream() throws Exception {
    serving(new QuietLogs(), requests -> {
      try (SocketChannel reader = requests.connect()) {
        reader.write(StandardCharsets.UTF_8.encode(
            "GET /services/web/logs?stdout=1&follow=1 HTTP/1.1\r\nHost: any\r\n\r\n"));
        ByteBuffer heard = ByteBuffer.allocate(4096);
        while (!new String(heard.array(), StandardCharsets.UTF_8).contains("first")) {
          reader.read(heard);
        }
        assertThat(cancelled.getCount()).isEqualTo(1);
      }
      assertThat(cancelled.await(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
    });
  }

  @Test
  void followedLogsSurviveAChangeOfLeader() throws Exception {
    serving(new CutLogs(), requests -> assertThat(requests.ask("GET /services/web/logs?stdout=1&follow=1"))
        .containsOnlyOnce("first").containsOnlyOnce("second").doesNotContain("Error"));
    serving(new CutLogs(), requests -> assertThat(requests.ask("GET /services/web/logs?stdout=1"))
        .containsOnlyOnce("first").contains("Error grabbing logs: the leader has gone"));
  }
}
