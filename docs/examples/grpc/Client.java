import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchGrpc;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import java.net.UnixDomainSocketAddress;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Lists the nodes, creates a service, and waits until its task runs. The argument is the image. */
final class Client {

  private Client() {}

  static void main(String[] arguments) throws InterruptedException {
    // The libraries of the package include Logback, which prints debug messages unless it is configured.
    InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    EventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    ManagedChannel channel = NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of("/var/run/swarmd.sock"))
        .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class).eventLoopGroup(threads)
        .withOption(ChannelOption.SO_KEEPALIVE, null).overrideAuthority("localhost").usePlaintext().build();
    try {
      run(channel, arguments[0], Deadline.after(2, TimeUnit.MINUTES));
    } finally {
      channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
      threads.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
  }

  private static void run(Channel channel, String image, Deadline deadline) {
    ControlGrpc.ControlBlockingStub control = ControlGrpc.newBlockingStub(channel).withDeadline(deadline);
    List<String> nodes = control.listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
        .map(node -> node.getDescription().getHostname()).sorted().toList();
    IO.println("nodes: " + String.join(" ", nodes));

    WatchRequest.Builder watch = WatchRequest.newBuilder();
    watch.addEntriesBuilder().setKind("task").setAction(WatchActionKind.WATCH_ACTION_UPDATE);
    Iterator<WatchMessage> messages = WatchGrpc.newBlockingStub(channel).withDeadline(deadline).watch(watch.build());
    messages.next(); // The first message is empty. No change after it is missed.

    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("from-java");
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage(image).addAllCommand(List.of("sleep", "1000"));
    String serviceId = control.createService(CreateServiceRequest.newBuilder().setSpec(spec).build()).getService().getId();

    while (messages.hasNext()) {
      for (WatchMessage.Event event : messages.next().getEventsList()) {
        Task task = event.getObject().getTask();
        if (task.getServiceId().equals(serviceId) && task.getStatus().getStateValue() >= TaskState.RUNNING_VALUE) {
          IO.println("task: " + task.getStatus().getState() + " " + task.getStatus().getErr());
          return;
        }
      }
    }
  }
}
