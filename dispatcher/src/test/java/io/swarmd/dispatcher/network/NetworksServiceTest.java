package io.swarmd.dispatcher.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.NetworksGrpc;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.api.v1.WatchNetworksRequest;
import io.swarmd.dispatcher.service.Answers;
import io.swarmd.identity.Caller;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.store.simulated.StoreFixture;
import io.swarmd.testtools.ObjectGraph;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The network feed on gRPC. */
class NetworksServiceTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final NetworkFeed feed = new NetworkFeed(environment, store.store(), NetworkLimits.standard());
  private Server server;
  private ManagedChannel channel;

  @BeforeEach
  void serve() throws Exception {
    String name = UUID.randomUUID().toString();
    server = InProcessServerBuilder.forName(name).directExecutor().intercept(new AsNodeA())
        .addService(new NetworksService(feed, Runnable::run)).build().start();
    channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    store.commit(NetworkSamples.ingress(), NetworkSamples.overlay("net"),
        NetworkSamples.node("a", NodeStatus.State.READY));
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  /** Sets the caller, as the authorisation does. */
  private static final class AsNodeA implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      Caller caller = new Caller("a", Set.of(Caller.WORKER), "cluster-1", "", Optional.empty());
      return Contexts.interceptCall(Context.current().withValue(Caller.KEY, caller), call, headers, next);
    }
  }

  private Answers<NetworksMessage> watch() {
    Answers<NetworksMessage> answers = new Answers<>();
    NetworksGrpc.newStub(channel).watchNetworks(WatchNetworksRequest.getDefaultInstance(), answers);
    environment.runDue();
    return answers;
  }

  @Test
  void callerReceivesNeededItems() {
    IntStream.range(0, 100).forEach(number -> store.commit(
        NetworkSamples.task("t" + number, "a", "web", TaskState.RUNNING, List.of("net"))));
    Answers<NetworksMessage> first = watch();
    Answers<NetworksMessage> second = watch();

    assertThat(ReceivedItems.after(first.messages).items()).isEqualTo(new NeededItems(store.view()).of("a"));
    assertThat(second.messages).as("from the same bytes").isEqualTo(first.messages);
  }

  @Test
  void stoppingManagerCompletesCalls() {
    Answers<NetworksMessage> answers = watch();
    feed.endStreams();
    environment.runDue();
    assertThat(answers.completed).isTrue();
  }

  @Test
  void encodedMessagesDoNotStayInMemory() {
    @SuppressWarnings("unchecked")
    var marshaller = (Marshaller<NetworksMessage>) new NetworksService(feed, Runnable::run).bindService()
        .getMethod(NetworksGrpc.getWatchNetworksMethod().getFullMethodName()).getMethodDescriptor().getResponseMarshaller();
    NetworksMessage.Builder large = NetworksMessage.newBuilder();
    large.addChangesBuilder().getRouteBuilder().setName("a.test/".repeat(10_000));

    assertThat(marshaller.parse(marshaller.stream(large.build()))).isEqualTo(large.build());
    assertThat(ObjectGraph.of(marshaller).pathsTo("a.test")).isEmpty();
  }
}
