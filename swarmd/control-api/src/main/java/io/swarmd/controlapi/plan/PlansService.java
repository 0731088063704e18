package io.swarmd.controlapi.plan;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Service;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceResponse;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.Evacuation;
import io.swarmd.api.v1.PlanAvailabilityRequest;
import io.swarmd.api.v1.PlansGrpc;
import io.swarmd.api.v1.PreviewDrainResponse;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.DryRun;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.node.Nodes;
import io.swarmd.controlapi.service.ServiceUpdate;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.image.SoleImages;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Plans changes of services and nodes, with the rules that the real calls apply (docs/reference/web-api.md). */
public final class PlansService extends PlansGrpc.PlansImplBase {

  private final ManagerContext manager;
  private final Calls calls;
  private final ImageLookup images;
  private final SoleImages soleImages;
  private final BiFunction<Service, StoreView, List<String>> advice;
  private final BiFunction<StoreView, String, PreviewDrainResponse> drainPreview;
  private final StoredPolicy policy = new StoredPolicy();

  /** The scheduler supplies the two functions. */
  public PlansService(ManagerContext manager, ImageLookup images, BiFunction<Service, StoreView, List<String>> advice,
      BiFunction<StoreView, String, PreviewDrainResponse> drainPreview, SoleImages soleImages) {
    this.manager = manager;
    this.calls = manager.newCalls();
    this.images = images;
    this.soleImages = soleImages;
    this.advice = advice;
    this.drainPreview = drainPreview;
  }

  @Override
  public void planServiceUpdate(UpdateServiceRequest request, StreamObserver<ChangePlan> observer) {
    Context call = Context.current();
    calls.read(observer, () -> _ -> {
      Context previous = call.attach();
      try {
        return plan(request, manager.store().view());
      } finally {
        call.detach(previous);
      }
    });
  }

  private ChangePlan plan(UpdateServiceRequest request, StoreView state) {
    Optional<User> user = CallingUser.current();
    DryRun copy = new DryRun(manager.environment(), state, user.orElse(CallingUser.UNKNOWN), policy.rightsOf(user, state));
    String id = request.getServiceId();
    Service before = copy.view().get(Table.SERVICE, id).orElseThrow(() -> Refusal.notFound("service", id));
    UpdateServiceRequest current = request.toBuilder().setServiceVersion(before.getMeta().getVersion()).build();
    UpdateServiceResponse response =
        copy.write(new ServiceUpdate(manager.environment()).update(current, images).apply(copy.view()).join());
    Service after = copy.view().get(Table.SERVICE, id).orElseThrow();
    if (!after.getUpdateStatus().equals(response.getService().getUpdateStatus())) {
      // Managers have paused or rolled back the update at once, as its image is missing.
      return ChangePlan.newBuilder().setRefusal("The update would not start: " + after.getUpdateStatus().getMessage()).build();
    }
    ChangePlan.Builder plan = new ServicePlan(before, after, state).describe();
    Stream.of(List.of(response.getCountWarning()), response.getAdvice().getWarningsList(), advice.apply(after, copy.unfiltered()))
        .flatMap(List::stream).filter(warning -> !warning.isEmpty()).forEach(plan::addWarnings);
    return plan.build();
  }

  @Override
  public void planAvailability(PlanAvailabilityRequest request, StreamObserver<ChangePlan> observer) {
    // Callers see every name, but not the driver options that count here.
    calls.read(observer, () -> _ -> {
      StoreView state = manager.store().view();
      NodePlan plan = new NodePlan(Nodes.find(state, request.getNodeId()), state, manager.managers(), soleImages);
      return !request.getDrain() ? plan.activation()
          : plan.evacuation(Evacuation.Cause.DRAIN, request.getMoveData(), drainPreview.apply(state, request.getNodeId()));
    });
  }
}
