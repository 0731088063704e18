package io.swarmd.swarmctl;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Cluster;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateNetworkResponse;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateServiceResponse;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.CreateVolumeResponse;
import io.swarmd.api.GetClusterRequest;
import io.swarmd.api.GetClusterResponse;
import io.swarmd.api.GetNetworkRequest;
import io.swarmd.api.GetNetworkResponse;
import io.swarmd.api.GetNodeRequest;
import io.swarmd.api.GetNodeResponse;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.GetServiceResponse;
import io.swarmd.api.GetTaskRequest;
import io.swarmd.api.GetTaskResponse;
import io.swarmd.api.GetVolumeRequest;
import io.swarmd.api.GetVolumeResponse;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListClustersResponse;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListNetworksResponse;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListNodesResponse;
import io.swarmd.api.ListServiceStatusesRequest;
import io.swarmd.api.ListServiceStatusesResponse;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListServicesResponse;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.ListTasksResponse;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.ListVolumesResponse;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.RemoveNetworkRequest;
import io.swarmd.api.RemoveNetworkResponse;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.RemoveNodeResponse;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.RemoveServiceResponse;
import io.swarmd.api.RemoveTaskRequest;
import io.swarmd.api.RemoveTaskResponse;
import io.swarmd.api.RemoveVolumeRequest;
import io.swarmd.api.RemoveVolumeResponse;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateClusterRequest;
import io.swarmd.api.UpdateClusterResponse;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateNodeResponse;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceResponse;
import io.swarmd.api.UpdateVolumeRequest;
import io.swarmd.api.UpdateVolumeResponse;
import io.swarmd.api.Volume;
import io.swarmd.api.v1.AdviseOnServiceResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A fake Control service with objects from the test. It records requests for changes. */
final class FakeControl extends FakeDependencies {

  final List<Node> nodes = new CopyOnWriteArrayList<>();
  /** Each precedes one update of a node, which then conflicts. */
  final Deque<UnaryOperator<Node>> concurrentNodeWrites = new ArrayDeque<>();
  final List<Service> services = new CopyOnWriteArrayList<>();
  final List<Task> tasks = new CopyOnWriteArrayList<>();
  final List<Network> networks = new CopyOnWriteArrayList<>();
  final List<Cluster> clusters = new CopyOnWriteArrayList<>();
  final List<Volume> volumes = new CopyOnWriteArrayList<>();
  /** The status for requests about a service; OK to return the service. */
  Supplier<Status> absence = () -> Status.OK;
  /** Runs at each request for tasks, for example to let time pass. */
  Runnable onListTasks = () -> {};
  Runnable onUpdateService = () -> {};
  /** Empty, as from Docker's managers. */
  Optional<AdviseOnServiceResponse> advice = Optional.empty();
  /** Runs at each request for nodes. */
  Runnable onListNodes = () -> {};
  Consumer<ClusterSpec> onUpdateCluster = _ -> { };
  /** How many tasks a global service should have. */
  long globalTasks;

  private <T, R> void one(StreamObserver<R> observer, List<T> objects, Predicate<T> wanted, Function<T, R> response) {
    objects.stream().filter(wanted).findFirst().ifPresentOrElse(found -> answer(observer, response.apply(found)),
        () -> observer.onError(Status.NOT_FOUND.withDescription("not found").asRuntimeException()));
  }

  private static <T> List<T> matching(List<T> objects, List<String> names, List<String> prefixes,
      Function<T, String> name, Function<T, String> id) {
    return objects.stream().filter(object -> names.isEmpty() || names.contains(name.apply(object)))
        .filter(object -> prefixes.isEmpty() || prefixes.stream().anyMatch(id.apply(object)::startsWith)).toList();
  }

  @Override
  public void getNode(GetNodeRequest request, StreamObserver<GetNodeResponse> observer) {
    one(observer, nodes, node -> node.getId().equals(request.getNodeId()),
        node -> GetNodeResponse.newBuilder().setNode(node).build());
  }

  @Override
  public void listNodes(ListNodesRequest request, StreamObserver<ListNodesResponse> observer) {
    note(request);
    onListNodes.run();
    answer(observer, ListNodesResponse.newBuilder().addAllNodes(matching(nodes, request.getFilters().getNamesList(),
        request.getFilters().getIdPrefixesList(), node -> node.getDescription().getHostname(), Node::getId)).build());
  }

  @Override
  public void updateNode(UpdateNodeRequest request, StreamObserver<UpdateNodeResponse> observer) {
    if (!concurrentNodeWrites.isEmpty()) {
      nodes.replaceAll(concurrentNodeWrites.remove());
      observer.onError(Status.UNKNOWN.withDescription("update out of sequence").asRuntimeException());
      return;
    }
    change(observer, request, UpdateNodeResponse.getDefaultInstance());
  }

  @Override
  public void removeNode(RemoveNodeRequest request, StreamObserver<RemoveNodeResponse> observer) {
    change(observer, request, RemoveNodeResponse.getDefaultInstance());
  }

  @Override
  public void getService(GetServiceRequest request, StreamObserver<GetServiceResponse> observer) {
    if (!absence.get().isOk()) {
      observer.onError(absence.get().asRuntimeException());
      return;
    }
    one(observer, services, service -> service.getId().equals(request.getServiceId()),
        service -> GetServiceResponse.newBuilder().setService(service).build());
  }

  @Override
  public void listServices(ListServicesRequest request, StreamObserver<ListServicesResponse> observer) {
    note(request);
    answer(observer, ListServicesResponse.newBuilder().addAllServices(matching(labelled(services,
        request.getFilters().getLabelsMap(), service -> service.getSpec().getAnnotations()),
        request.getFilters().getNamesList(), request.getFilters().getIdPrefixesList(),
        service -> service.getSpec().getAnnotations().getName(), Service::getId)).build());
  }

  @Override
  public void createService(CreateServiceRequest request, StreamObserver<CreateServiceResponse> observer) {
    Service created = Service.newBuilder().setId("created-id").setSpec(request.getSpec()).build();
    services.add(created);
    CreateServiceResponse.Builder answer = CreateServiceResponse.newBuilder().setService(created);
    advice.ifPresent(answer::setAdvice);
    change(observer, request, answer.build());
  }

  @Override
  public void updateService(UpdateServiceRequest request, StreamObserver<UpdateServiceResponse> observer) {
    Service.Builder changed = Service.newBuilder().setId(request.getServiceId()).setSpec(request.getSpec());
    services.stream().filter(stored -> stored.getId().equals(changed.getId()) && stored.hasScheduledRuns())
        .forEach(stored -> changed.setScheduledRuns(stored.getScheduledRuns()));
    onUpdateService.run();
    UpdateServiceResponse.Builder answer = UpdateServiceResponse.newBuilder().setService(changed);
    advice.ifPresent(answer::setAdvice);
    change(observer, request, answer.build());
  }

  @Override
  public void removeService(RemoveServiceRequest request, StreamObserver<RemoveServiceResponse> observer) {
    change(observer, request, RemoveServiceResponse.getDefaultInstance());
  }

  @Override
  public void listServiceStatuses(
      ListServiceStatusesRequest request, StreamObserver<ListServiceStatusesResponse> observer) {
    ListServiceStatusesResponse.Builder response = ListServiceStatusesResponse.newBuilder();
    for (String id : request.getServicesList()) {
      Service service = services.stream().filter(s -> s.getId().equals(id)).findFirst().orElseThrow();
      ServiceSpec spec = service.getSpec();
      response.addStatusesBuilder().setServiceId(id).setDesiredTasks(spec.hasReplicatedJob()
              ? spec.getReplicatedJob().getMaxConcurrent()
              : spec.hasGlobal() ? globalTasks : spec.getReplicated().getReplicas())
          .setRunningTasks(count(id, TaskState.RUNNING)).setCompletedTasks(count(id, TaskState.COMPLETE));
    }
    answer(observer, response.build());
  }

  private long count(String serviceId, TaskState state) {
    return tasks.stream()
        .filter(task -> task.getServiceId().equals(serviceId) && task.getStatus().getState() == state).count();
  }

  @Override
  public void getTask(GetTaskRequest request, StreamObserver<GetTaskResponse> observer) {
    one(observer, tasks, task -> task.getId().equals(request.getTaskId()),
        task -> GetTaskResponse.newBuilder().setTask(task).build());
  }

  @Override
  public void listTasks(ListTasksRequest request, StreamObserver<ListTasksResponse> observer) {
    note(request);
    onListTasks.run();
    ListTasksRequest.Filters filters = request.getFilters();
    answer(observer, ListTasksResponse.newBuilder().addAllTasks(tasks.stream()
        .filter(task -> filters.getServiceIdsCount() == 0 || filters.getServiceIdsList().contains(task.getServiceId()))
        .filter(task -> filters.getNodeIdsCount() == 0 || filters.getNodeIdsList().contains(task.getNodeId()))
        .toList()).build());
  }

  @Override
  public void removeTask(RemoveTaskRequest request, StreamObserver<RemoveTaskResponse> observer) {
    change(observer, request, RemoveTaskResponse.getDefaultInstance());
  }

  @Override
  public void getNetwork(GetNetworkRequest request, StreamObserver<GetNetworkResponse> observer) {
    one(observer, networks, network -> network.getId().equals(request.getNetworkId()),
        network -> GetNetworkResponse.newBuilder().setNetwork(network).build());
  }

  @Override
  public void listNetworks(ListNetworksRequest request, StreamObserver<ListNetworksResponse> observer) {
    note(request);
    answer(observer, ListNetworksResponse.newBuilder().addAllNetworks(matching(labelled(networks,
        request.getFilters().getLabelsMap(), network -> network.getSpec().getAnnotations()),
        request.getFilters().getNamesList(), request.getFilters().getIdPrefixesList(),
        network -> network.getSpec().getAnnotations().getName(), Network::getId)).build());
  }

  @Override
  public void createNetwork(CreateNetworkRequest request, StreamObserver<CreateNetworkResponse> observer) {
    change(observer, request, CreateNetworkResponse.newBuilder()
        .setNetwork(Network.newBuilder().setId("created-id").setSpec(request.getSpec())).build());
  }

  @Override
  public void removeNetwork(RemoveNetworkRequest request, StreamObserver<RemoveNetworkResponse> observer) {
    change(observer, request, RemoveNetworkResponse.getDefaultInstance());
  }

  @Override
  public void getVolume(GetVolumeRequest request, StreamObserver<GetVolumeResponse> observer) {
    one(observer, volumes, volume -> volume.getId().equals(request.getVolumeId()),
        volume -> GetVolumeResponse.newBuilder().setVolume(volume).build());
  }

  @Override
  public void listVolumes(ListVolumesRequest request, StreamObserver<ListVolumesResponse> observer) {
    note(request);
    answer(observer, ListVolumesResponse.newBuilder().addAllVolumes(matching(volumes,
        request.getFilters().getNamesList(), request.getFilters().getIdPrefixesList(),
        volume -> volume.getSpec().getAnnotations().getName(), Volume::getId)).build());
  }

  @Override
  public void createVolume(CreateVolumeRequest request, StreamObserver<CreateVolumeResponse> observer) {
    change(observer, request, CreateVolumeResponse.newBuilder()
        .setVolume(Volume.newBuilder().setId("created-id").setSpec(request.getSpec())).build());
  }

  @Override
  public void updateVolume(UpdateVolumeRequest request, StreamObserver<UpdateVolumeResponse> observer) {
    change(observer, request, UpdateVolumeResponse.getDefaultInstance());
  }

  @Override
  public void removeVolume(RemoveVolumeRequest request, StreamObserver<RemoveVolumeResponse> observer) {
    change(observer, request, RemoveVolumeResponse.getDefaultInstance());
  }

  @Override
  public void getCluster(GetClusterRequest request, StreamObserver<GetClusterResponse> observer) {
    one(observer, clusters, cluster -> cluster.getId().equals(request.getClusterId()),
        cluster -> GetClusterResponse.newBuilder().setCluster(cluster).build());
  }

  @Override
  public void listClusters(ListClustersRequest request, StreamObserver<ListClustersResponse> observer) {
    answer(observer, ListClustersResponse.newBuilder().addAllClusters(matching(clusters,
        request.getFilters().getNamesList(), request.getFilters().getIdPrefixesList(),
        cluster -> cluster.getSpec().getAnnotations().getName(), Cluster::getId)).build());
  }

  @Override
  public void updateCluster(UpdateClusterRequest request, StreamObserver<UpdateClusterResponse> observer) {
    onUpdateCluster.accept(request.getSpec());
    change(observer, request, UpdateClusterResponse.getDefaultInstance());
  }
}
