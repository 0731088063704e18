package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.util.MutableHandlerRegistry;
import io.swarmd.api.Cluster;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Network;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.CreateHomesRequest;
import io.swarmd.api.v1.CreateHomesResponse;
import io.swarmd.api.v1.HomeGroup;
import io.swarmd.api.v1.HostPath;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.PlanHomesRequest;
import io.swarmd.api.v1.PlanHomesResponse;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.controlapi.access.AccessCheck;
import io.swarmd.controlapi.access.AccessService;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.data.HomeRecords;
import io.swarmd.controlapi.data.LocalVolumesService;
import io.swarmd.controlapi.data.VolumeHomesService;
import io.swarmd.controlapi.data.VolumeInventory;
import io.swarmd.controlapi.service.StackMountsService;
import io.swarmd.controlapi.watch.WatchService;
import io.swarmd.identity.Caller;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Rights;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.access.VisibleObjects;
import io.swarmd.store.fixture.GivenGroup;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.simulated.StoreFixture;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The Control service over gRPC, with simulated time: a call is made, time passes, the response is there. */
public final class ControlFixture implements AutoCloseable {

  public final SimulatedEnvironment environment = new SimulatedEnvironment(7);
  public final StoreFixture store = StoreFixture.leading(environment);
  final GivenGroup managers = new GivenGroup();
  final ScriptedAuthorities externals = new ScriptedAuthorities();
  final HeldStreams streams = new HeldStreams();
  /** The local volumes of each node. */
  public final Map<String, List<VolumeCopy>> disks = new HashMap<>();
  /** What each node has at the path of a {@code STACK:PATH}. Nodes that are not listed inspect no paths. */
  final Map<String, Map<String, HostPath>> paths = new HashMap<>();
  public final ManagedChannel channel;
  private final Server server;
  private final MutableHandlerRegistry added = new MutableHandlerRegistry();
  /** For whom the next calls are made; null for the node itself. */
  public User user;
  /** The node that makes the next calls; null for none. */
  Caller caller;

  public ControlFixture() {
    this(ImageLookup.NONE);
  }

  ControlFixture(ImageLookup images) {
    String name = InProcessServerBuilder.generateName();
    try {
      server = InProcessServerBuilder.forName(name).directExecutor()
          .addService(new ControlService(environment, store.store(), managers, Runnable::run, externals,
              _ -> CompletableFuture.completedFuture(List.of()), _ -> CompletableFuture.completedFuture(false), images))
          .addService(new AccessService(environment, store.store(), managers, Runnable::run))
          .addService(new LocalVolumesService(environment, store.store(), managers, Runnable::run, this::askNodes, (_, _) -> ""))
          .addService(new VolumeHomesService(environment, store.store(), managers, Runnable::run, this::askNodes))
          .fallbackHandlerRegistry(added)
          .addService(new FarewellService(environment, store.store(), managers, Runnable::run))
          .addService(new StackMountsService(environment, store.store(), managers, Runnable::run, images))
          .addService(new WatchService(environment, store.store()))
          .addService(streams.logs()).addService(streams.connections())
          .intercept(new AccessCheck(environment, store.store()))
          .intercept(new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
              return Contexts.interceptCall(Context.current().withValues(CallingUser.KEY, user, Caller.KEY, caller),
                  call, headers, next);
            }
          })
          .build().start();
    } catch (IOException impossible) {
      throw new IllegalStateException(impossible);
    }
    channel = InProcessChannelBuilder.forName(name).directExecutor().build();
  }

  /** Also serves the services of a feature. */
  public ControlFixture serving(Function<ManagerContext, List<BindableService>> services) {
    services.apply(new ManagerContext(environment, store.store(), managers, Runnable::run)).forEach(added::addService);
    return this;
  }

  /** Plans the homes of a deploy by the {@link #user}. */
  PlanHomesResponse planHomes(PlanHomesRequest request) {
    Rights rights = new StoredPolicy().rightsOf(Optional.ofNullable(user), store.view());
    VolumeInventory inventory = new VolumeInventory(environment, store.store(), managers, this::askNodes, (_, _) -> "");
    String managerId = managers.members().stream().filter(member -> member.raftId() == managers.ownRaftId())
        .map(member -> member.nodeId()).findFirst().orElse("");
    return inventory.planHomes(request, managerId, VisibleObjects.of(store.view(), rights), rights);
  }

  /** Creates homes as a deploy does. */
  CreateHomesResponse createHomes(HomeGroup.Builder group) {
    return store.update(HomeRecords.creation(CreateHomesRequest.newBuilder().addGroups(group).build(), store.view()));
  }

  private CompletableFuture<Map<String, NodeVolumes>> askNodes(List<String> nodeIds, LocalVolumesCall call) {
    Map<String, NodeVolumes> answers = new HashMap<>();
    for (String id : nodeIds) {
      Map<Boolean, List<VolumeCopy>> named = disks.getOrDefault(id, List.of()).stream()
          .collect(Collectors.partitioningBy(copy -> call.getNamesCount() == 0 || call.getNamesList().contains(copy.getName())));
      NodeVolumes.Builder answer = NodeVolumes.newBuilder().addAllVolumes(named.get(true));
      call.getPathsList().stream().filter(_ -> paths.containsKey(id)).forEach(name -> answer.addPaths(paths.get(id)
          .getOrDefault(name, HostPath.newBuilder().setName(name).setState(HostPath.State.MISSING).build())));
      answers.put(id, answer.build());
      if (call.getRemove()) {
        disks.put(id, named.get(false));
      }
    }
    return CompletableFuture.completedFuture(answers);
  }

  /** Calls a method and runs everything that is due. */
  public <R> R call(Function<ControlGrpc.ControlFutureStub, ListenableFuture<R>> method) {
    ListenableFuture<R> answer = method.apply(ControlGrpc.newFutureStub(channel));
    environment.runFor(Duration.ofMillis(1));
    assertThat(answer.isDone()).as("answered").isTrue();
    try {
      return answer.get();
    } catch (ExecutionException refused) {
      throw (StatusRuntimeException) refused.getCause();
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    }
  }

  /** Starts a call without waiting for it. */
  <R> ListenableFuture<R> begin(Function<ControlGrpc.ControlFutureStub, ListenableFuture<R>> method) {
    return method.apply(ControlGrpc.newFutureStub(channel));
  }

  public <R> void refused(Status.Code code, String text, Function<ControlGrpc.ControlFutureStub, ListenableFuture<R>> method) {
    try {
      R answer = call(method);
      throw new AssertionError("was answered: " + answer);
    } catch (StatusRuntimeException refused) {
      assertThat(refused.getStatus().getDescription()).isEqualTo(text);
      assertThat(refused.getStatus().getCode()).isEqualTo(code);
    }
  }

  /** Returns a valid spec of a replicated service with one task. */
  public static ServiceSpec.Builder spec(String name) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getTaskBuilder().getContainerBuilder().setImage("busybox:latest");
    spec.getReplicatedBuilder().setReplicas(1);
    return spec;
  }

  public Service create(ServiceSpec.Builder spec) {
    return call(stub -> stub.createService(CreateServiceRequest.newBuilder().setSpec(spec).build())).getService();
  }

  public Network ingress() {
    Network.Builder ingress = Network.newBuilder().setId("ingress-id");
    ingress.getSpecBuilder().setIngress(true).getAnnotationsBuilder().setName("ingress");
    store.commit(ingress.build());
    return ingress.build();
  }

  public Cluster cluster(Cluster.Builder cluster) {
    cluster.setId("cluster-id").getSpecBuilder().getAnnotationsBuilder().setName("default");
    store.commit(cluster.build());
    return store.get(io.swarmd.store.Table.CLUSTER, "cluster-id");
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
  }
}
