package io.swarmd.agent.image;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.agent.NodeFeatures;
import io.swarmd.agent.connection.TaskConnections;
import io.swarmd.agent.dispatch.DispatcherClient;
import io.swarmd.agent.dispatch.DispatcherConnections;
import io.swarmd.agent.dispatch.GrpcDispatcherClient;
import io.swarmd.agent.dispatch.ManagerRpc;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.v1.ConnectionRequest;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.ImageBytes;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.ImageSourcesGrpc;
import io.swarmd.api.v1.ImagesGrpc;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.OpenConnection.ToCase;
import io.swarmd.api.v1.ReadImageRequest;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The calls about images between a node and a manager, over a real connection. */
@Timeout(TEST_SECONDS)
class ManagersImagesTest {

  private static final byte[] LAYER = new byte[3_000_000];
  private static final int CHUNK = 100_000;

  static {
    new Random(1).nextBytes(LAYER);
  }

  private final List<Boolean> closed = new CopyOnWriteArrayList<>();
  private final BlockingQueue<FromTask> fromNode = new LinkedBlockingQueue<>();
  private final CountDownLatch cancelled = new CountDownLatch(1);
  private Server server;
  private ManagedChannel channel;
  private ImageCall asked = ImageCall.getDefaultInstance();

  @AfterEach
  void close() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  @BeforeEach
  void open() throws IOException {
    server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .addService(new Sources()).addService(new Images()).addService(new Carrier()).build().start();
    channel = NettyChannelBuilder.forAddress("localhost", server.getPort()).usePlaintext().build();
  }

  /** Knows one task. */
  private static final class Sources extends ImageSourcesGrpc.ImageSourcesImplBase {

    @Override
    public void find(FindImageRequest request, StreamObserver<FindImageResponse> answer) {
      switch (request.getTaskId()) {
        case "t1" -> {
          answer.onNext(found());
          answer.onCompleted();
        }
        case "older" -> answer.onError(Status.UNIMPLEMENTED.asRuntimeException());
        default -> answer.onError(Status.UNAVAILABLE.withDescription("there is no leader").asRuntimeException());
      }
    }
  }

  private static FindImageResponse found() {
    FindImageResponse.Builder response = FindImageResponse.newBuilder();
    response.getSourceBuilder().setNodeName("w2");
    return response.build();
  }

  /** Serves one layer, stalls after one byte of another, and fails after the first chunk of any other. */
  private final class Images extends ImagesGrpc.ImagesImplBase {

    @Override
    public void read(ReadImageRequest request, StreamObserver<ImageBytes> bytes) {
      if (request.getDigest().equals("silent")) {
        ((ServerCallStreamObserver<ImageBytes>) bytes).setOnCancelHandler(cancelled::countDown);
        bytes.onNext(ImageBytes.newBuilder().setData(ByteString.copyFrom(LAYER, 0, 1)).build());
        return;
      }
      int offset = Math.toIntExact(request.getOffset());
      do {
        int length = Math.min(CHUNK, LAYER.length - offset);
        bytes.onNext(ImageBytes.newBuilder().setData(ByteString.copyFrom(LAYER, offset, length)).build());
        offset += length;
        if (!request.getDigest().equals("layer")) {
          bytes.onError(Status.UNAVAILABLE.withDescription("w2 is away").asRuntimeException());
          return;
        }
      } while (offset < LAYER.length);
      bytes.onCompleted();
    }
  }

  /** Sends a node one call and records the response. */
  private final class Carrier extends TaskConnectionsGrpc.TaskConnectionsImplBase {

    @Override
    public StreamObserver<FromTask> carry(StreamObserver<ToTask> node) {
      node.onNext(ToTask.newBuilder().setOpen(OpenConnection.newBuilder().setImage(asked)).build());
      return new StreamObserver<>() {
        @Override
        public void onNext(FromTask message) {
          fromNode.add(message);
        }

        @Override
        public void onError(Throwable failure) {
          node.onError(failure);
        }

        @Override
        public void onCompleted() {
          node.onCompleted();
        }
      };
    }
  }

  private final class Managers implements DispatcherConnections {

    @Override
    public DispatcherClient connect(Executor callbacks) {
      return new GrpcDispatcherClient(channel, callbacks, closed::add);
    }

    @Override
    public Channel to(String managerId, String address) {
      return channel;
    }
  }

  private final ManagersImages images = new ManagersImages(new ManagerRpc(new Managers()));

  private static FindImageRequest of(String task) {
    return FindImageRequest.newBuilder().setTaskId(task).build();
  }

  @Test
  void managersLocateImageIfSupported() {
    assertThat(images.find(of("t1"))).contains(found());
    assertThat(images.find(of("older"))).isEmpty();
    assertThatThrownBy(() -> images.find(of("t2"))).isInstanceOf(TemporaryFailure.class)
        .hasMessage("no manager can locate the image: there is no leader");
    assertThat(closed).containsExactly(true, true, false);
  }

  @Test
  void callsThatOverlapShareAConnectionUntilOneFails() {
    images.managers().call(_ -> {
      assertThat(images.find(of("t1"))).contains(found());
      assertThatThrownBy(() -> images.find(of("t2"))).isInstanceOf(TemporaryFailure.class);
      assertThat(closed).isEmpty();
      return images.find(of("t1"));
    });
    assertThat(closed).containsExactly(true, false);
  }

  @Test
  void readsBlobFromAnyOffset() throws IOException {
    ReadImageRequest request = ReadImageRequest.newBuilder().setDigest("layer").setOffset(1_000_001).build();
    try (InputStream part = images.read(request)) {
      assertThat(part.readAllBytes()).hasSize(1_999_999).endsWith(LAYER[LAYER.length - 1]);
    }
    try (InputStream part = images.read(request)) {
      assertThat(part.read()).isEqualTo(LAYER[1_000_001] & 0xff);
    }
    assertThat(closed).containsExactly(true, true);
  }

  @Test
  void reportsSourceFailure() throws IOException {
    try (InputStream part = images.read(ReadImageRequest.newBuilder().setDigest("other").build())) {
      assertThatThrownBy(part::readAllBytes).isInstanceOf(IOException.class).hasMessage("w2 is away");
    }
    assertThat(closed).containsExactly(false);
  }

  @Test
  void closingFromAnotherThreadReleasesTheReaderAndCancelsTheCall() throws IOException, InterruptedException {
    InputStream part = images.read(ReadImageRequest.newBuilder().setDigest("silent").build());
    assertThat(part.read()).isEqualTo(LAYER[0] & 0xff);
    FutureTask<Integer> reading = new FutureTask<>(part::read);
    Thread reader = Thread.ofVirtual().start(reading);
    await().until(() -> reader.getState() == Thread.State.TIMED_WAITING);
    part.close();
    assertThatThrownBy(reading::get).hasCauseInstanceOf(IOException.class);
    cancelled.await();
  }

  private FromTask next() throws InterruptedException {
    FromTask message = fromNode.take();
    return message.hasTaken() ? next() : message;
  }

  private void sendCall(ImageCall call, Optional<OfferedImages> offered) throws InterruptedException {
    asked = call;
    NodeFeatures features = new NodeFeatures(new Managers());
    offered.ifPresent(own -> features.handle(ToCase.IMAGE, (request, answer) -> own.handle(request.getImage(), answer)));
    new TaskConnections(new Managers(), features::handler).open(ConnectionRequest.newBuilder().setConnectionId("c1").build());
    assertThat(next().getConnectionId()).isEqualTo("c1");
  }

  @Test
  void handlesManagerCallWithoutTask() throws InterruptedException {
    ImageCall call = ImageCall.newBuilder().setRead(ReadImageRequest.newBuilder().setDigest("layer")).build();
    sendCall(call, Optional.of((heard, answer) -> answer.write(heard.getRead().getDigestBytes().toByteArray())));
    assertThat(next().hasOpened()).isTrue();
    assertThat(next().getOutput().toStringUtf8()).isEqualTo("layer");

    sendCall(call, Optional.of((heard, answer) -> { }));
    assertThat(next().hasOpened()).isTrue();
    assertThat(next().hasOutput()).isTrue();

    sendCall(call, Optional.of((heard, answer) -> {
      throw new IOException("no such image");
    }));
    assertThat(next().getRefusal()).isEqualTo("no such image");
    sendCall(call, Optional.empty());
    assertThat(next().getRefusal()).isEqualTo("this node has no images");
  }
}
