package io.swarmd.controlapi.service;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.PlanMountsRequest;
import io.swarmd.api.v1.PlanMountsResponse;
import io.swarmd.api.v1.PullProgress;
import io.swarmd.api.v1.StackMountsGrpc;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.home.VolumeNodes;
import io.swarmd.identity.Caller;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.MemberRules;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import io.swarmd.model.feature.Need;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.mount.DeclaredVolumes;
import io.swarmd.model.mount.MountPlan;
import io.swarmd.model.mount.ServiceMounts;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.release.Release;
import io.swarmd.model.sticky.Sticky;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.StoredObjects;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.access.Teams;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.release.UpgradeGate;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/** Plans the generated mounts of a deploy, on every manager (docs/reference/orchestration/generated-mounts.md). */
public final class StackMountsService extends StackMountsGrpc.StackMountsImplBase {

  private static final int MAX_SERVICES = 1000;

  private final Calls calls;
  private final Store store;
  private final ImageLookup images;
  private final StoredPolicy policy = new StoredPolicy();

  /** @param workers compute and send the responses, and wait for the nodes */
  public StackMountsService(Environment environment, Store store, ManagerGroup managers, Executor workers, ImageLookup images) {
    this.calls = new Calls(environment, store, managers, workers);
    this.store = store;
    this.images = images;
  }

  @Override
  public void planMounts(PlanMountsRequest request, StreamObserver<PlanMountsResponse> observer) {
    calls.read(observer, () -> {
      if (request.getServicesCount() > MAX_SERVICES) {
        throw Refusal.invalidArgument("services: more than " + MAX_SERVICES + " in one request");
      }
      return new Planning(request)::respond;
    });
  }

  /** One call. Create it in that call's context. */
  private final class Planning {

    private final PlanMountsRequest request;
    private final String managerId = Caller.current().nodeId();
    private final Optional<User> user = CallingUser.current();
    private final MountAdvice advice = new MountAdvice(images, store.view());
    private final Map<String, CompletableFuture<DeclaredVolumes>> searches = new HashMap<>();

    Planning(PlanMountsRequest request) {
      this.request = request;
    }

    PlanMountsResponse respond(StoreView visible) {
      List<CompletableFuture<MountPlan>> pending = request.getServicesList().stream()
          .map(spec -> plan(ResolvedImages.without(spec), visible)).toList();
      List<MountPlan> plans = pending.stream().map(CompletableFuture::join).toList();
      plans.stream().flatMap(plan -> plan.rejection().stream()).findFirst().ifPresent(reason -> {
        throw Refusal.failedPrecondition(reason);
      });
      PlanMountsResponse.Builder response = MountPlan.response(plans,
          UpgradeGate.rejection(store.view(), Need.VOLUME_HOMES).isEmpty(), plan -> puller(plan).isPresent()).toBuilder();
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
      StoreView view = store.view();
      Service service = Service.newBuilder().setSpec(plan.requested()).build();
      return VolumeNodes.withEngines(view).stream().filter(NodeRules.canRun(service, Teams.of(service, view)))
          .filter(node -> NodeFitness.takesTasks(node) && Sticky.copies(node) && Release.SIXTH.isKnownTo(node.getDescription()))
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
      Rights rights = policy.rightsOf(user, store.view());
      if (rights.admin()) {
        return true;
      }
      ServiceSpec.Builder alone = spec.toBuilder();
      alone.getTaskBuilder().clearNetworks().getContainerBuilder().clearSecrets().clearConfigs().clearMounts();
      Policy rules = rights.policy().orElseThrow();
      return rights.owns(spec.getAnnotations()) && rules.ownerOf(spec.getAnnotations())
          .filter(team -> MemberRules.rejection(rules, team, alone.build(), new StoredObjects(store.view())).isEmpty())
          .isPresent();
    }
  }
}
