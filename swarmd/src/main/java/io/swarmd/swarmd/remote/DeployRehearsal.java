package io.swarmd.swarmd.remote;

import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListServiceStatusesRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.Platform;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.ApplyStackRequest;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.GetRightsRequest;
import io.swarmd.api.v1.GetStackHistoryRequest;
import io.swarmd.api.v1.IdentifyRequest;
import io.swarmd.api.v1.LocalVolumesGrpc;
import io.swarmd.api.v1.ManagerNodeGrpc;
import io.swarmd.api.v1.PlanHomesRequest;
import io.swarmd.api.v1.PlanMountsRequest;
import io.swarmd.api.v1.PlanMountsResponse;
import io.swarmd.api.v1.PrepareDeployRequest;
import io.swarmd.api.v1.StackMountsGrpc;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StacksGrpc;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.model.mount.ServiceMounts;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.stack.DeployRequests;
import io.swarmd.model.stack.DeploySpecs;
import io.swarmd.model.storage.VolumeWriter;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.store.Table;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Makes the calls of {@code swarmctl stack deploy}, assuming that no image has changed. The client uses a response only for an
 * identical request, so a wrong assumption here costs round trips, and never changes the result.
 */
final class DeployRehearsal {

  private final RecordedCalls calls;
  private final PrepareDeployRequest request;
  private final String stack;
  private final List<ServiceSpec> inFiles;
  private final Map<String, Service> stored = new TreeMap<>();

  DeployRehearsal(RecordedCalls calls, PrepareDeployRequest request) {
    this.calls = calls;
    this.request = request;
    this.stack = request.getApply().getStack();
    this.inFiles = request.getObjects().getServicesList();
  }

  void run() {
    UnaryOperator<ServiceSpec> withIds = read();
    if (inFiles.isEmpty() || (request.getApply().getPrune() && !orphans().isEmpty())) {
      return;
    }
    var tested = calls.start(AccessGrpc.getTestDeploymentMethod(), request.getObjects());
    List<ServiceSpec> known = planMounts(inFiles.stream().map(DeployRehearsal::withoutPlaceholder).toList(), true);
    if (tested.get().getObjectsList().stream().anyMatch(object -> !object.getRefusal().isEmpty())) {
      return;
    }
    planHomes(known);
    if (!inFiles.stream().allMatch(this::mayKeepImage)) {
      return;
    }
    List<ServiceSpec> complete = planMounts(inFiles.stream().map(this::withStoredImage).toList(), false);
    if (!complete.equals(known.stream().map(this::withStoredImage).toList())) {
      planHomes(complete);
    }
    if (complete.stream().anyMatch(spec -> !VolumeWriter.mounts(spec).isEmpty())) {
      testWithoutSeeds(complete);
    }
    if (complete.stream().noneMatch(Specs::isJob)) {
      confirm(complete.stream().map(withIds).toList());
    }
  }

  /** Returns the function that gives a spec the ids of the stored objects. */
  private UnaryOperator<ServiceSpec> read() {
    calls.start(ManagerNodeGrpc.getIdentifyMethod(), IdentifyRequest.getDefaultInstance());
    calls.start(AccessGrpc.getGetRightsMethod(), GetRightsRequest.getDefaultInstance());
    calls.start(ControlGrpc.getListNodesMethod(), ListNodesRequest.getDefaultInstance());
    if (request.getObjects().getVolumesCount() > 0) {
      calls.start(ControlGrpc.getListVolumesMethod(), ListVolumesRequest.getDefaultInstance());
    }
    var networks = calls.start(ControlGrpc.getListNetworksMethod(), ListNetworksRequest.getDefaultInstance());
    var secrets = calls.start(ControlGrpc.getListSecretsMethod(), DeployRequests.secrets(stack, request.getSecretsList()));
    var configs = calls.start(ControlGrpc.getListConfigsMethod(), DeployRequests.configs(stack, request.getConfigsList()));
    calls.start(ControlGrpc.getListServicesMethod(), DeployRequests.services(stack)).get().getServicesList()
        .forEach(service -> stored.put(Specs.name(service.getSpec()), service));
    Map<String, String> networkIds = ids(Table.NETWORK, networks.get().getNetworksList());
    Map<String, String> secretIds = ids(Table.SECRET, secrets.get().getSecretsList());
    Map<String, String> configIds = ids(Table.CONFIG, configs.get().getConfigsList());
    return spec -> DeploySpecs.withIds(spec, networkIds, secretIds, configIds);
  }

  private static <T extends Message> Map<String, String> ids(Table<T> table, List<T> objects) {
    return objects.stream().collect(Collectors.toMap(table::objectName, table::id, (_, last) -> last));
  }

  private List<String> orphans() {
    Set<String> listed = new HashSet<>(request.getApply().getNotPrunedList());
    inFiles.forEach(spec -> listed.add(Specs.name(spec)));
    return stored.keySet().stream().filter(name -> !listed.contains(name) && !OneOff.is(stored.get(name).getSpec())).toList();
  }

  /** Only the test of a deploy gives a name to an image that is not built yet. */
  private static ServiceSpec withoutPlaceholder(ServiceSpec spec) {
    return DeploySpecs.imageName(spec).isEmpty() ? DeploySpecs.withImage(spec, "", List.of()) : spec;
  }

  private boolean mayKeepImage(ServiceSpec spec) {
    return Optional.ofNullable(stored.get(Specs.name(spec))).map(Service::getSpec)
        .filter(old -> isBuilt(old) || DeploySpecs.imageName(old).equals(DeploySpecs.imageName(spec))).isPresent();
  }

  private static boolean isBuilt(ServiceSpec spec) {
    return spec.getAnnotations().containsLabels(ServiceOption.BUILT_IMAGE.label());
  }

  private ServiceSpec withStoredImage(ServiceSpec spec) {
    ServiceSpec old = stored.get(Specs.name(spec)).getSpec();
    String image = old.getTask().getContainer().getImage();
    List<Platform> platforms = old.getTask().getPlacement().getPlatformsList();
    return isBuilt(old) ? DeploySpecs.withBuild(spec, image, platforms) : DeploySpecs.withImage(spec, image, platforms);
  }

  private List<ServiceSpec> planMounts(List<ServiceSpec> specs, boolean skipImages) {
    PlanMountsResponse plan = calls.start(StackMountsGrpc.getPlanMountsMethod(),
        PlanMountsRequest.newBuilder().setSkipImages(skipImages).addAllServices(specs).build()).get();
    return IntStream.range(0, specs.size())
        .mapToObj(at -> new ServiceMounts(specs.get(at)).with(plan.getServices(at).getMountsList())).toList();
  }

  private void planHomes(List<ServiceSpec> specs) {
    List<String> names =
        DeployRequests.volumeNames(specs, stored.values(), mount -> request.getProjectPathsList().contains(mount.getSource()));
    if (DeployRequests.needsHomePlan(specs, names)) {
      calls.start(LocalVolumesGrpc.getPlanHomesMethod(), PlanHomesRequest.newBuilder().setStack(stack).addAllNames(names)
          .addAllOrphans(orphans()).addAllServices(specs).setKeepData(request.getKeepData()).setOnManager(request.getOnManager())
          .setHostDirectories(true).build());
    }
  }

  private void testWithoutSeeds(List<ServiceSpec> specs) {
    TestDeploymentRequest all = request.getObjects();
    TestDeploymentRequest.Builder test = all.toBuilder().clearSecrets().clearConfigs().clearServices().addAllServices(specs);
    all.getSecretsList().stream().filter(secret -> !isSeed(secret.getAnnotations())).forEach(test::addSecrets);
    all.getConfigsList().stream().filter(config -> !isSeed(config.getAnnotations())).forEach(test::addConfigs);
    calls.start(AccessGrpc.getTestDeploymentMethod(), test.build());
  }

  private boolean isSeed(Annotations object) {
    return request.getSeedsList().contains(object.getName());
  }

  private void confirm(List<ServiceSpec> specs) {
    ApplyStackRequest.Builder apply = request.getApply().toBuilder();
    specs.forEach(spec -> apply.addServicesBuilder().setSpec(DeploySpecs.kept(spec, stored.get(Specs.name(spec)).getSpec()))
        .setCountSourceValue(request.getCountSourcesValueOrDefault(Specs.name(spec), 0)));
    ApplyStackRequest ofClient = apply.build();
    apply.getOptionsBuilder().setOnlyIfUnchanged(true);
    ApplyStackResponse response = calls.callUnrecorded(StacksGrpc.getApplyStackMethod(), apply.build());
    if (response.getUnchanged()) {
      calls.add(StacksGrpc.getApplyStackMethod(), ofClient, response);
      poll(response.getRevision());
    }
  }

  private void poll(StackRevision revision) {
    if (revision.getNumber() != 0) {
      calls.start(StacksGrpc.getGetStackHistoryMethod(), GetStackHistoryRequest.newBuilder().setStack(stack).build());
    }
    if (request.getWaits()) {
      List<String> ids = revision.getStepsList().stream().map(DeployStep::getServiceId).toList();
      calls.start(ControlGrpc.getListServicesMethod(),
          ListServicesRequest.newBuilder().setFilters(ListServicesRequest.Filters.newBuilder().addAllIdPrefixes(ids)).build());
      calls.start(ControlGrpc.getListServiceStatusesMethod(),
          ListServiceStatusesRequest.newBuilder().addAllServices(ids).build());
      calls.start(ControlGrpc.getListTasksMethod(), ListTasksRequest.newBuilder()
          .setFilters(ListTasksRequest.Filters.newBuilder().addAllServiceIds(ids).setUpToDate(true)).build());
    }
  }
}
