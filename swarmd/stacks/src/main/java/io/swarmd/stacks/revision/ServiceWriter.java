package io.swarmd.stacks.revision;

import com.google.protobuf.BoolValue;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateServiceResponse;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceResponse;
import io.swarmd.api.v1.AdviseOnServiceResponse;
import io.swarmd.api.v1.RevisionContent;
import io.swarmd.api.v1.RevisionService;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.data.DataRules;
import io.swarmd.controlapi.service.ServiceCreation;
import io.swarmd.controlapi.service.ServiceUpdate;
import io.swarmd.controlapi.service.Services;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.access.TeamBytes;
import io.swarmd.store.access.VisibleObjects;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.route.RouteHandover;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** Writes services by the rules of the control API, with the rights that a revision's author has at that moment. */
public final class ServiceWriter {

  /** Resolves a tag with this function. A deploy checks separately, and before any write, that its images exist. */
  private record Resolver(BiFunction<ServiceSpec, Optional<String>, ImageLookup.Resolution> resolver) implements ImageLookup {

    @Override
    public CompletableFuture<Resolution> resolve(ServiceSpec spec, String managerId, boolean isNew) {
      return CompletableFuture.completedFuture(resolver.apply(spec, Optional.empty()));
    }

    @Override
    public CompletableFuture<Resolution> resolveAgain(ServiceSpec spec, String managerId, String running) {
      return CompletableFuture.completedFuture(resolver.apply(spec, Optional.of(running)));
    }

    @Override
    public CompletableFuture<Optional<Missing>> findMissing(ServiceSpec spec, String managerId) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
  }

  private static final StoredPolicy POLICY = new StoredPolicy();

  private final Environment environment;
  private final Transaction head;
  private final StackView stack;
  private final Optional<User> user;
  private final Rights rights;
  private final TeamBytes sizes = new TeamBytes();

  public ServiceWriter(Environment environment, Transaction head, String stack, RevisionContent author) {
    this.environment = environment;
    this.head = head;
    this.stack = new StackView(head, stack);
    this.user = author.hasUser() ? Optional.of(author.getUser()) : Optional.empty();
    this.rights = POLICY.rightsOf(user, head);
  }

  /** Like {@link #put}, and waits for nodes and registries to resolve the tag. Only for a copy of the store. */
  public List<String> resolveAndPut(RevisionService wanted, ImageLookup images, String managerId) {
    boolean isNew = stack.service(Specs.name(wanted.getSpec())).isEmpty();
    return write(wanted, new Resolver((spec, running) -> running.map(image -> images.resolveAgain(spec, managerId, image))
        .orElseGet(() -> images.resolve(spec, managerId, isNew)).join()));
  }

  /** Creates or updates the service, with the resolved image that its spec has. Returns the warnings. */
  public List<String> put(RevisionService wanted) {
    return write(wanted, new Resolver((_, _) -> ImageLookup.Resolution.of(ResolvedImages.of(wanted.getSpec()))));
  }

  private List<String> write(RevisionService wanted, ImageLookup images) {
    ServiceSpec spec = ResolvedImages.without(wanted.getSpec());
    Optional<Service> stored = stack.service(Specs.name(spec));
    if (stored.isPresent()) {
      UpdateServiceRequest update = request(stored.get(), spec).setCountSource(wanted.getCountSource()).build();
      return warnings(run(new ServiceUpdate(environment).update(update, images)));
    }
    CreateServiceResponse created = run(new ServiceCreation(environment)
        .create(CreateServiceRequest.newBuilder().setSpec(spec).setCountSource(wanted.getCountSource()).build(), images));
    return warnings(created.getCountWarning(), created.getAdvice());
  }

  /** No file sets the restart counter. */
  private static UpdateServiceRequest.Builder request(Service stored, ServiceSpec spec) {
    UpdateServiceRequest.Builder request = UpdateServiceRequest.newBuilder().setServiceId(stored.getId()).setSpec(spec)
        .setServiceVersion(stored.getMeta().getVersion()).setResolveImage(BoolValue.of(false));
    request.getSpecBuilder().getTaskBuilder().setForceUpdate(stored.getSpec().getTask().getForceUpdate());
    return request;
  }

  private static List<String> warnings(UpdateServiceResponse updated) {
    return warnings(updated.getCountWarning(), updated.getAdvice());
  }

  private static List<String> warnings(String ofCount, AdviseOnServiceResponse advice) {
    return Stream.concat(Stream.of(ofCount), advice.getWarningsList().stream()).filter(text -> !text.isEmpty()).toList();
  }

  /** Returns to an earlier spec as a rollback of the service does, or recreates it. It waits for no dependency. */
  public List<String> revert(ServiceSpec earlier) {
    Optional<Service> stored = stack.service(Specs.name(earlier));
    List<String> warnings =
        stored.isEmpty() ? put(RevisionService.newBuilder().setSpec(earlier).build()) : rollBack(stored.get(), earlier);
    Service written = stack.service(Specs.name(earlier)).orElseThrow();
    if (written.getWaitsForOthers()) {
      head.update(Table.SERVICE, DataRules.heldForHandover(head, written.toBuilder().setWaitsForOthers(false).build()));
    }
    return warnings;
  }

  private List<String> rollBack(Service stored, ServiceSpec earlier) {
    return warnings(run(new ServiceUpdate(environment).rollBackTo(request(stored, earlier).build())));
  }

  /** Unlike a user's removal, it keeps the history of a stack that has no other service. */
  public void remove(Service service) {
    RouteHandover.release(head, service, ServiceSpec.getDefaultInstance(), environment.now());
    Calls.runAs(user, rights, head,
        new Services().remove(RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build()), sizes);
  }

  private <R> R run(Function<StoreView, CompletableFuture<Function<Transaction, R>>> rule) {
    return Calls.runAs(user, rights, head, rule.apply(VisibleObjects.of(head, rights)).join(), sizes);
  }
}
