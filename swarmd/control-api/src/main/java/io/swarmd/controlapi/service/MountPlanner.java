package io.swarmd.controlapi.service;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.PlanMountsRequest;
import io.swarmd.api.v1.PlanMountsResponse;
import io.swarmd.api.v1.PullProgress;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.model.access.MemberRules;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.plan.DeclaredVolumes;
import io.swarmd.model.data.plan.MountPlan;
import io.swarmd.model.data.plan.ServiceMounts;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.StoredObjects;
import io.swarmd.store.access.Teams;
import io.swarmd.store.access.VisibleObjects;
import io.swarmd.store.image.ImageLookup;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Plans the generated mounts of one request (docs/reference/orchestration/generated-mounts.md). Blocks while it asks nodes. */
public final class MountPlanner {

  private static final int MAX_SERVICES = 1000;

  private final PlanMountsRequest request;
  private final ImageLookup images;
  private final String managerId;
  private final StoreView view;
  private final Rights rights;
  private final MountAdvice advice;
  private final Map<String, CompletableFuture<DeclaredVolumes>> searches = new HashMap<>();

  /**
   * @param managerId the manager that the client has called, whose Engine is asked first
   * @param view unfiltered
   */
  public MountPlanner(PlanMountsRequest request, ImageLookup images, String managerId, StoreView view, Rights rights) {
    this.request = request;
    this.images = images;
    this.managerId = managerId;
    this.view = view;
    this.rights = rights;
    this.advice = new MountAdvice(images, view);
  }

  public PlanMountsResponse plan() {
    if (request.getServicesCount() > MAX_SERVICES) {
      throw Refusal.invalidArgument("services: more than " + MAX_SERVICES + " in one request");
    }
    StoreView visible = VisibleObjects.of(view, rights);
    List<CompletableFuture<MountPlan>> pending = request.getServicesList().stream()
        .map(spec -> plan(ResolvedImages.without(spec), visible)).toList();
    List<MountPlan> plans = pending.stream().map(CompletableFuture::join).toList();
    plans.stream().flatMap(plan -> plan.rejection().stream()).findFirst().ifPresent(reason -> {
      throw Refusal.failedPrecondition(reason);
    });
    PlanMountsResponse.Builder response = MountPlan.response(plans, plan -> puller(plan).isPresent()).toBuilder();
    Map<Integer, CompletableFuture<PullProgress>> pulls = new HashMap<>();
    IntStream.range(0, request.getPull() ? plans.size() : 0).forEach(at -> puller(plans.get(at))
        .ifPresent(nodeId -> pulls.put(at, images.pull(plans.get(at).requested(), nodeId))));
    pulls.forEach((at, pull) ->
        response.getServicesBuilder(at).setPullable(!pull.join().getDone()).setPullError(pull.join().getError()));
    return response.build();
  }

  /** A node that may run the service, and the same one in each call. Only a digest shows that a registry has the image. */
  private Optional<String> puller(MountPlan plan) {
    if (!(request.getWillPull() || request.getPull()) || !plan.lacksImage()
        || !plan.requested().getTask().getContainer().getImage().contains("@")) {
      return Optional.empty();
    }
    Service service = Service.newBuilder().setSpec(plan.requested()).build();
    return VolumeNodes.withEngines(view).stream().filter(NodeRules.canRun(service, Teams.of(service, view)))
        .filter(node -> NodeFitness.takesTasks(node) && Sticky.copies(node))
        .map(Node::getId).min(Comparator.comparing((String id) -> !id.equals(managerId)));
  }

  private CompletableFuture<MountPlan> plan(ServiceSpec spec, StoreView visible) {
    Optional<Service> stored = visible.byName(Table.SERVICE, spec.getAnnotations().getName()).stream().findFirst();
    List<String> homes = PreservedMounts.homes(spec, visible);
    return declared(spec, stored).thenApply(image -> new MountPlan(spec, stored.map(Service::getSpec), homes, image));
  }

  private CompletableFuture<DeclaredVolumes> declared(ServiceSpec spec, Optional<Service> stored) {
    boolean queries = !request.getSkipImages() && TagResolution.hasImage(spec) && mayRun(spec);
    return queries && stored.isEmpty() && new ServiceMounts(spec).hasLastingSlots()
        ? searches.computeIfAbsent(spec.getTask().getContainer().getImage(), _ -> images.findVolumes(spec, managerId))
        : advice.declared(spec, stored, queries);
  }

  /** Members learn only about images that they may run. The objects that the spec refers to may not exist yet. */
  private boolean mayRun(ServiceSpec spec) {
    if (rights.admin()) {
      return true;
    }
    ServiceSpec.Builder alone = spec.toBuilder();
    alone.getTaskBuilder().clearNetworks().getContainerBuilder().clearSecrets().clearConfigs().clearMounts();
    Policy rules = rights.policy().orElseThrow();
    return rights.owns(spec.getAnnotations()) && rules.ownerOf(spec.getAnnotations())
        .filter(team -> MemberRules.rejection(rules, team, alone.build(), new StoredObjects(view)).isEmpty())
        .isPresent();
  }
}
