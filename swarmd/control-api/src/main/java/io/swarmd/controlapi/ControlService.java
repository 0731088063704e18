package io.swarmd.controlapi;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.CreateConfigResponse;
import io.swarmd.api.CreateExtensionRequest;
import io.swarmd.api.CreateExtensionResponse;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateNetworkResponse;
import io.swarmd.api.CreateResourceRequest;
import io.swarmd.api.CreateResourceResponse;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateSecretResponse;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateServiceResponse;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.CreateVolumeResponse;
import io.swarmd.api.GetClusterRequest;
import io.swarmd.api.GetClusterResponse;
import io.swarmd.api.GetConfigRequest;
import io.swarmd.api.GetConfigResponse;
import io.swarmd.api.GetExtensionRequest;
import io.swarmd.api.GetExtensionResponse;
import io.swarmd.api.GetNetworkRequest;
import io.swarmd.api.GetNetworkResponse;
import io.swarmd.api.GetNodeRequest;
import io.swarmd.api.GetNodeResponse;
import io.swarmd.api.GetResourceRequest;
import io.swarmd.api.GetResourceResponse;
import io.swarmd.api.GetSecretRequest;
import io.swarmd.api.GetSecretResponse;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.GetServiceResponse;
import io.swarmd.api.GetTaskRequest;
import io.swarmd.api.GetTaskResponse;
import io.swarmd.api.GetVolumeRequest;
import io.swarmd.api.GetVolumeResponse;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListClustersResponse;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListConfigsResponse;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListNetworksResponse;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListNodesResponse;
import io.swarmd.api.ListResourcesRequest;
import io.swarmd.api.ListResourcesResponse;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.ListSecretsResponse;
import io.swarmd.api.ListServiceStatusesRequest;
import io.swarmd.api.ListServiceStatusesResponse;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListServicesResponse;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.ListTasksResponse;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.ListVolumesResponse;
import io.swarmd.api.RemoveConfigRequest;
import io.swarmd.api.RemoveConfigResponse;
import io.swarmd.api.RemoveExtensionRequest;
import io.swarmd.api.RemoveExtensionResponse;
import io.swarmd.api.RemoveNetworkRequest;
import io.swarmd.api.RemoveNetworkResponse;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.RemoveNodeResponse;
import io.swarmd.api.RemoveResourceRequest;
import io.swarmd.api.RemoveResourceResponse;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.RemoveSecretResponse;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.RemoveServiceResponse;
import io.swarmd.api.RemoveTaskRequest;
import io.swarmd.api.RemoveTaskResponse;
import io.swarmd.api.RemoveVolumeRequest;
import io.swarmd.api.RemoveVolumeResponse;
import io.swarmd.api.Service;
import io.swarmd.api.UpdateClusterRequest;
import io.swarmd.api.UpdateClusterResponse;
import io.swarmd.api.UpdateConfigRequest;
import io.swarmd.api.UpdateConfigResponse;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateNodeResponse;
import io.swarmd.api.UpdateResourceRequest;
import io.swarmd.api.UpdateResourceResponse;
import io.swarmd.api.UpdateSecretRequest;
import io.swarmd.api.UpdateSecretResponse;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceResponse;
import io.swarmd.api.UpdateVolumeRequest;
import io.swarmd.api.UpdateVolumeResponse;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.cluster.Clusters;
import io.swarmd.controlapi.dependency.Configs;
import io.swarmd.controlapi.dependency.Secrets;
import io.swarmd.controlapi.extension.Extensions;
import io.swarmd.controlapi.extension.Resources;
import io.swarmd.controlapi.network.NetworkRemoval;
import io.swarmd.controlapi.network.Networks;
import io.swarmd.controlapi.node.NodeRemoval;
import io.swarmd.controlapi.node.Nodes;
import io.swarmd.controlapi.service.MountAdvice;
import io.swarmd.controlapi.service.ServiceCreation;
import io.swarmd.controlapi.service.ServiceUpdate;
import io.swarmd.controlapi.service.ServiceWarnings;
import io.swarmd.controlapi.service.Services;
import io.swarmd.controlapi.task.Tasks;
import io.swarmd.controlapi.volume.ClusterVolumes;
import io.swarmd.identity.external.ExternalAuthorities;
import io.swarmd.loop.Environment;
import io.swarmd.store.Store;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.image.ImageLookup;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The Control service. Each method checks its request and runs a rule in a transaction or on a snapshot. An interceptor has
 * already checked the caller's role.
 */
public final class ControlService extends ControlGrpc.ControlImplBase {

  private final Calls calls;
  private final ServiceWarnings warnings;
  private final Nodes nodes;
  private final NodeRemoval nodeRemoval;
  private final Environment environment;
  private final Services services = new Services();
  private final ServiceCreation serviceCreation;
  private final ServiceUpdate serviceUpdate;
  private final ImageLookup images;
  private final Store store;
  private final Tasks tasks = new Tasks();
  private final Networks networks;
  private final NetworkRemoval networkRemoval = new NetworkRemoval();
  private final Clusters clusters;
  private final Secrets secrets;
  private final Function<String, CompletableFuture<Boolean>> secretDrivers;
  private final Configs configs;
  private final Extensions extensions;
  private final Resources resources;
  private final ClusterVolumes volumes;

  /** Creates a service without external CAs. */
  public ControlService(Environment environment, Store store, ManagerGroup managers, Executor workers) {
    this(environment, store, managers, workers, ExternalAuthorities.unreachable());
  }

  /** Creates a service that warns only of labels. */
  public ControlService(Environment environment, Store store, ManagerGroup managers, Executor workers,
      ExternalAuthorities externals) {
    this(environment, store, managers, workers, externals, _ -> CompletableFuture.completedFuture(List.of()));
  }

  /**
   * @param workers compute and send the responses, so that they do not block the store's loop
   * @param clusterAdvice finds the warnings for a stored service that depend on the cluster
   */
  public ControlService(Environment environment, Store store, ManagerGroup managers, Executor workers,
      ExternalAuthorities externals, Function<Service, CompletableFuture<List<String>>> clusterAdvice) {
    this(environment, store, managers, workers, externals, clusterAdvice, _ -> CompletableFuture.completedFuture(false));
  }

  /** @param secretDrivers answers whether this manager has the driver with a name */
  public ControlService(Environment environment, Store store, ManagerGroup managers, Executor workers,
      ExternalAuthorities externals, Function<Service, CompletableFuture<List<String>>> clusterAdvice,
      Function<String, CompletableFuture<Boolean>> secretDrivers) {
    this(environment, store, managers, workers, externals, clusterAdvice, secretDrivers, ImageLookup.NONE);
  }

  /** @param images resolves the tags of services */
  public ControlService(Environment environment, Store store, ManagerGroup managers, Executor workers,
      ExternalAuthorities externals, Function<Service, CompletableFuture<List<String>>> clusterAdvice,
      Function<String, CompletableFuture<Boolean>> secretDrivers, ImageLookup images) {
    this.images = images;
    this.store = store;
    this.secretDrivers = secretDrivers;
    this.warnings = new ServiceWarnings(clusterAdvice, workers);
    this.environment = environment;
    this.calls = new Calls(environment, store, managers, workers);
    this.nodes = new Nodes(managers, environment);
    this.nodeRemoval = new NodeRemoval(environment, managers);
    this.serviceCreation = new ServiceCreation(environment);
    this.serviceUpdate = new ServiceUpdate(environment);
    this.networks = new Networks(environment);
    this.clusters = new Clusters(environment, new SecureRandom(), externals);
    this.secrets = new Secrets(environment);
    this.configs = new Configs(environment);
    this.extensions = new Extensions(environment);
    this.resources = new Resources(environment);
    this.volumes = new ClusterVolumes(environment);
  }

  @Override
  public void getNode(GetNodeRequest request, StreamObserver<GetNodeResponse> observer) {
    calls.read(observer, () -> nodes.get(request));
  }

  @Override
  public void listNodes(ListNodesRequest request, StreamObserver<ListNodesResponse> observer) {
    calls.read(observer, () -> nodes.list(request));
  }

  @Override
  public void updateNode(UpdateNodeRequest request, StreamObserver<UpdateNodeResponse> observer) {
    calls.writeWithSnapshot(observer, () -> nodes.update(request));
  }

  @Override
  public void removeNode(RemoveNodeRequest request, StreamObserver<RemoveNodeResponse> observer) {
    calls.write(observer, () -> nodeRemoval.remove(request));
  }

  @Override
  public void getTask(GetTaskRequest request, StreamObserver<GetTaskResponse> observer) {
    calls.read(observer, () -> tasks.get(request));
  }

  @Override
  public void listTasks(ListTasksRequest request, StreamObserver<ListTasksResponse> observer) {
    calls.read(observer, () -> tasks.list(request));
  }

  @Override
  public void removeTask(RemoveTaskRequest request, StreamObserver<RemoveTaskResponse> observer) {
    calls.write(observer, () -> tasks.remove(request));
  }

  @Override
  public void getService(GetServiceRequest request, StreamObserver<GetServiceResponse> observer) {
    calls.read(observer, () -> services.get(request));
  }

  @Override
  public void listServices(ListServicesRequest request, StreamObserver<ListServicesResponse> observer) {
    calls.read(observer, () -> services.list(request));
  }

  @Override
  public void createService(CreateServiceRequest request, StreamObserver<CreateServiceResponse> observer) {
    MountAdvice mounts = new MountAdvice(images, store.view());
    calls.writeThen(observer, () -> serviceCreation.create(request, images), answer -> warnings
        .of(answer.getService(), request.getCheckCluster()).thenApply(advice -> answer.toBuilder().mergeAdvice(advice).build())
        .thenCompose(advised -> mounts.addTo(advised, request)));
  }

  @Override
  public void updateService(UpdateServiceRequest request, StreamObserver<UpdateServiceResponse> observer) {
    MountAdvice mounts = new MountAdvice(images, store.view());
    calls.writeThen(observer, () -> serviceUpdate.update(request, images), answer -> warnings
        .of(answer.getService(), request.getCheckCluster()).thenApply(advice -> answer.toBuilder().mergeAdvice(advice).build())
        .thenCompose(advised -> mounts.addTo(advised, request))
        .thenCompose(advised -> advised.hasSkippedAt() ? calls.ifStillLeading(advised) : completedFuture(advised)));
  }

  @Override
  public void removeService(RemoveServiceRequest request, StreamObserver<RemoveServiceResponse> observer) {
    calls.write(observer, () -> services.remove(request, environment.now()));
  }

  @Override
  public void listServiceStatuses(
      ListServiceStatusesRequest request, StreamObserver<ListServiceStatusesResponse> observer) {
    calls.read(observer, () -> services.statuses(request));
  }

  @Override
  public void getNetwork(GetNetworkRequest request, StreamObserver<GetNetworkResponse> observer) {
    calls.read(observer, () -> networks.get(request));
  }

  @Override
  public void listNetworks(ListNetworksRequest request, StreamObserver<ListNetworksResponse> observer) {
    calls.read(observer, () -> networks.list(request));
  }

  @Override
  public void createNetwork(CreateNetworkRequest request, StreamObserver<CreateNetworkResponse> observer) {
    calls.write(observer, () -> networks.create(request));
  }

  @Override
  public void removeNetwork(RemoveNetworkRequest request, StreamObserver<RemoveNetworkResponse> observer) {
    calls.writeWithSnapshot(observer, () -> networkRemoval.remove(request));
  }

  @Override
  public void getCluster(GetClusterRequest request, StreamObserver<GetClusterResponse> observer) {
    calls.read(observer, () -> clusters.get(request));
  }

  @Override
  public void listClusters(ListClustersRequest request, StreamObserver<ListClustersResponse> observer) {
    calls.read(observer, () -> clusters.list(request));
  }

  @Override
  public void updateCluster(UpdateClusterRequest request, StreamObserver<UpdateClusterResponse> observer) {
    calls.writeAsync(observer, () -> clusters.update(request));
  }

  @Override
  public void getSecret(GetSecretRequest request, StreamObserver<GetSecretResponse> observer) {
    calls.read(observer, () -> secrets.get(request));
  }

  @Override
  public void listSecrets(ListSecretsRequest request, StreamObserver<ListSecretsResponse> observer) {
    calls.read(observer, () -> secrets.list(request));
  }

  @Override
  public void createSecret(CreateSecretRequest request, StreamObserver<CreateSecretResponse> observer) {
    calls.writeAsync(observer, () -> secrets.create(request, secretDrivers));
  }

  @Override
  public void updateSecret(UpdateSecretRequest request, StreamObserver<UpdateSecretResponse> observer) {
    calls.write(observer, () -> secrets.update(request));
  }

  @Override
  public void removeSecret(RemoveSecretRequest request, StreamObserver<RemoveSecretResponse> observer) {
    calls.write(observer, () -> secrets.remove(request));
  }

  @Override
  public void getConfig(GetConfigRequest request, StreamObserver<GetConfigResponse> observer) {
    calls.read(observer, () -> configs.get(request));
  }

  @Override
  public void listConfigs(ListConfigsRequest request, StreamObserver<ListConfigsResponse> observer) {
    calls.read(observer, () -> configs.list(request));
  }

  @Override
  public void createConfig(CreateConfigRequest request, StreamObserver<CreateConfigResponse> observer) {
    calls.write(observer, () -> configs.create(request));
  }

  @Override
  public void updateConfig(UpdateConfigRequest request, StreamObserver<UpdateConfigResponse> observer) {
    calls.write(observer, () -> configs.update(request));
  }

  @Override
  public void removeConfig(RemoveConfigRequest request, StreamObserver<RemoveConfigResponse> observer) {
    calls.write(observer, () -> configs.remove(request));
  }

  @Override
  public void getExtension(GetExtensionRequest request, StreamObserver<GetExtensionResponse> observer) {
    calls.read(observer, () -> extensions.get(request));
  }

  @Override
  public void createExtension(CreateExtensionRequest request, StreamObserver<CreateExtensionResponse> observer) {
    calls.write(observer, () -> extensions.create(request));
  }

  @Override
  public void removeExtension(RemoveExtensionRequest request, StreamObserver<RemoveExtensionResponse> observer) {
    calls.write(observer, () -> extensions.remove(request));
  }

  @Override
  public void getResource(GetResourceRequest request, StreamObserver<GetResourceResponse> observer) {
    calls.read(observer, () -> resources.get(request));
  }

  @Override
  public void listResources(ListResourcesRequest request, StreamObserver<ListResourcesResponse> observer) {
    calls.read(observer, () -> resources.list(request));
  }

  @Override
  public void createResource(CreateResourceRequest request, StreamObserver<CreateResourceResponse> observer) {
    calls.write(observer, () -> resources.create(request));
  }

  @Override
  public void updateResource(UpdateResourceRequest request, StreamObserver<UpdateResourceResponse> observer) {
    calls.write(observer, () -> resources.update(request));
  }

  @Override
  public void removeResource(RemoveResourceRequest request, StreamObserver<RemoveResourceResponse> observer) {
    calls.write(observer, () -> resources.remove(request));
  }

  @Override
  public void getVolume(GetVolumeRequest request, StreamObserver<GetVolumeResponse> observer) {
    calls.read(observer, () -> volumes.get(request));
  }

  @Override
  public void listVolumes(ListVolumesRequest request, StreamObserver<ListVolumesResponse> observer) {
    calls.read(observer, () -> volumes.list(request));
  }

  @Override
  public void createVolume(CreateVolumeRequest request, StreamObserver<CreateVolumeResponse> observer) {
    calls.write(observer, () -> volumes.create(request));
  }

  @Override
  public void updateVolume(UpdateVolumeRequest request, StreamObserver<UpdateVolumeResponse> observer) {
    calls.write(observer, () -> volumes.update(request));
  }

  @Override
  public void removeVolume(RemoveVolumeRequest request, StreamObserver<RemoveVolumeResponse> observer) {
    calls.write(observer, () -> volumes.remove(request));
  }
}
