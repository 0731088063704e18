package io.swarmd.controlapi;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.swarmd.api.Annotations;
import io.swarmd.api.Cluster;
import io.swarmd.api.Config;
import io.swarmd.api.Extension;
import io.swarmd.api.FileTarget;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretReference;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.controlapi.health.HealthService;
import io.swarmd.controlapi.watch.WatchService;
import io.swarmd.identity.Caller;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.fixture.GivenGroup;
import io.swarmd.store.simulated.StoreFixture;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** A simulated manager with an object of every kind and all services of this module. */
final class PopulatedManager implements AutoCloseable {

  private static final CertificateAuthority AUTHORITY =
      CertificateAuthority.create(new SimulatedEnvironment(1).now());

  final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  final StoreFixture store = StoreFixture.leading(environment);
  final GivenGroup managers = new GivenGroup().put(GivenGroup.member(1, "m1"));
  private final Server server;
  private final ManagedChannel channel;

  PopulatedManager() {
    String name = InProcessServerBuilder.generateName();
    try {
      server = InProcessServerBuilder.forName(name).directExecutor().intercept(new AsWorker())
          .addService(new ControlService(environment, store.store(), managers, Runnable::run))
          .addService(new ResourceAllocatorService(environment, store.store(), managers, Runnable::run))
          .addService(new WatchService(environment, store.store()))
          .addService(new HealthService(HealthService.CONTROL_API))
          .build().start();
    } catch (IOException impossible) {
      throw new IllegalStateException(impossible);
    }
    channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    store.commit(cluster(), node("m1", NodeRole.MANAGER), node("w1", NodeRole.WORKER), network("net1", false),
        network("net2", true), Extension.newBuilder().setId("ext1").setAnnotations(named("car")).build());
    store.commit(secret(), config(), service(), task(),
        Resource.newBuilder().setId("res1").setAnnotations(named("red")).setKind("car").build());
  }

  private static final class AsWorker implements ServerInterceptor {

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      Caller caller = new Caller("w1", Set.of(Caller.WORKER), "cluster", "10.0.0.9:555", Optional.empty());
      return Contexts.interceptCall(Context.current().withValue(Caller.KEY, caller), call, headers, next);
    }
  }

  private static Annotations named(String name) {
    return Annotations.newBuilder().setName(name).putLabels("zone", "a").build();
  }

  private static Cluster cluster() {
    Cluster.Builder cluster = Cluster.newBuilder().setId("cluster1");
    cluster.getSpecBuilder().setAnnotations(named("default")).getCaConfigBuilder().getNodeCertExpiryBuilder()
        .setSeconds(7200);
    cluster.getRootCaBuilder().setCaCert(ByteString.copyFrom(AUTHORITY.roots().bundle()))
        .setCaKey(ByteString.copyFrom(AUTHORITY.keyPem())).setCaCertHash(AUTHORITY.roots().digest())
        .getJoinTokensBuilder().setWorker(RootTest.TOKEN).setManager(RootTest.TOKEN);
    return cluster.build();
  }

  private static Node node(String id, NodeRole role) {
    Node.Builder node = Node.newBuilder().setId(id).setRole(role);
    node.getSpecBuilder().setAnnotations(named(id)).setDesiredRole(role);
    node.getDescriptionBuilder().setHostname("host-" + id);
    return node.build();
  }

  private static Network network(String id, boolean ingress) {
    Network.Builder network = Network.newBuilder().setId(id);
    network.getSpecBuilder().setIngress(ingress).setAttachable(!ingress).setAnnotations(named(id))
        .getIpamBuilder().addConfigsBuilder().setSubnet("10.9.0.0/24").setGateway("10.9.0.1");
    return network.build();
  }

  private static Secret secret() {
    Secret.Builder secret = Secret.newBuilder().setId("sec1");
    secret.getSpecBuilder().setAnnotations(named("key")).setData(ByteString.copyFromUtf8("k"));
    return secret.build();
  }

  private static Config config() {
    Config.Builder config = Config.newBuilder().setId("conf1");
    config.getSpecBuilder().setAnnotations(named("text")).setData(ByteString.copyFromUtf8("t"));
    return config.build();
  }

  private static Service service() {
    Service.Builder service = Service.newBuilder().setId("srv1").setSpec(ControlFixture.spec("web"));
    service.getSpecBuilder().getUpdateBuilder().setParallelism(1).getDelayBuilder().setSeconds(1);
    service.getSpecBuilder().getTaskBuilder().getRestartBuilder().getDelayBuilder().setSeconds(1);
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().addEnv("A={{.Task.Slot}}")
        .addSecrets(SecretReference.newBuilder().setSecretId("sec1").setSecretName("key")
            .setFile(FileTarget.newBuilder().setName("key")))
        .getHealthcheckBuilder().getIntervalBuilder().setSeconds(1);
    service.getSpecBuilder().getTaskBuilder().getResourcesBuilder().getLimitsBuilder().setNanoCpus(1_000_000_000);
    service.getSpecBuilder().getTaskBuilder().getPlacementBuilder().addConstraints("node.role==worker");
    service.getSpecBuilder().getTaskBuilder().addNetworksBuilder().setTarget("net1");
    service.getSpecBuilder().getEndpointBuilder().addPortsBuilder()
        .setPublishedPort(8080).setTargetPort(80).setPublishMode(PublishMode.HOST);
    return service.build();
  }

  private static Task task() {
    return Task.newBuilder().setId("task1").setServiceId("srv1").setSlot(1).setNodeId("w1")
        .setSpec(service().getSpec().getTask()).setDesiredState(TaskState.RUNNING).build();
  }

  List<MethodDescriptor<?, ?>> methods() {
    return server.getServices().stream().flatMap(service -> service.getServiceDescriptor().getMethods().stream())
        .<MethodDescriptor<?, ?>>map(method -> method).toList();
  }

  StoreView view() {
    return store.view();
  }

  List<? extends Message> objects(Table<?> table) {
    return List.copyOf(store.view().all(table));
  }

  /** Starts a call; the reference contains its status once it has ended. */
  @SuppressWarnings("unchecked")
  AtomicReference<Status> begin(MethodDescriptor<?, ?> method, Message request) {
    AtomicReference<Status> end = new AtomicReference<>();
    ClientCall<Message, Message> call =
        channel.newCall((MethodDescriptor<Message, Message>) method, CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {
      @Override
      public void onClose(Status status, Metadata trailers) {
        end.set(status);
      }
    }, new Metadata());
    call.request(2);
    call.sendMessage(request);
    call.halfClose();
    return end;
  }

  /** Starts a call, lets time pass, and returns the call's status if it has ended. */
  Optional<Status> ask(MethodDescriptor<?, ?> method, Message request, Duration time) {
    AtomicReference<Status> end = begin(method, request);
    environment.runFor(time);
    return Optional.ofNullable(end.get());
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
  }
}
