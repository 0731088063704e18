package io.swarmd.controlapi.access;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.ApplyPolicyResponse;
import io.swarmd.api.v1.GetPolicyRequest;
import io.swarmd.api.v1.GetPolicyResponse;
import io.swarmd.api.v1.GetRightsRequest;
import io.swarmd.api.v1.GetRightsResponse;
import io.swarmd.api.v1.RemovePolicyRequest;
import io.swarmd.api.v1.RemovePolicyResponse;
import io.swarmd.api.v1.RevokeLoginsRequest;
import io.swarmd.api.v1.RevokeLoginsResponse;
import io.swarmd.api.v1.TeamQuota;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.api.v1.TestDeploymentResponse;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.MemberRules;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.PolicyRisks;
import io.swarmd.model.access.PolicyRules;
import io.swarmd.model.access.Revocations;
import io.swarmd.model.access.Rights;
import io.swarmd.model.node.WebLogin;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Index;
import io.swarmd.store.Records;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredObjects;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.access.Teams;
import io.swarmd.store.group.ManagerGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Checks, stores and shows the access policy (docs/reference/teams/policy.md, section 1). */
public final class AccessService extends AccessGrpc.AccessImplBase {

  /** Maximum number of errors, and of services, listed in one response. */
  private static final int MAX_LISTED = 20;

  /** Limit of objects in one test, whose calls one worker makes in a row. */
  private static final int MAX_TESTED = 1000;

  /** As in ID tokens. */
  private static final int MAX_NAME_LENGTH = 256;

  private final Environment environment;
  private final Calls calls;
  private final Store store;
  private final StoredPolicy policies = new StoredPolicy();
  private final Supplier<CompletableFuture<List<String>>> unconfirmed;

  /** Does not wait for managers to enforce a change. */
  public AccessService(Environment environment, Store store, ManagerGroup managers, Executor workers) {
    this(environment, store, managers, workers, () -> CompletableFuture.completedFuture(List.of()));
  }

  /**
   * Creates the service.
   *
   * @param workers compute and send the responses
   * @param unconfirmed see {@link PolicyConfirmations#unconfirmed}
   */
  public AccessService(Environment environment, Store store, ManagerGroup managers, Executor workers,
      Supplier<CompletableFuture<List<String>>> unconfirmed) {
    this.unconfirmed = unconfirmed;
    this.calls = new Calls(environment, store, managers, workers);
    this.environment = environment;
    this.store = store;
  }

  @Override
  public void applyPolicy(ApplyPolicyRequest request, StreamObserver<ApplyPolicyResponse> observer) {
    calls.writeThen(observer, () -> {
      Policy policy = checked(request);
      return snapshot -> {
        List<String> warnings = warnings(policy, snapshot);
        return CompletableFuture.completedFuture(tx -> {
          store(tx, withStoredRevocations(policy, tx));
          return ApplyPolicyResponse.newBuilder().addAllWarnings(warnings).build();
        });
      };
    }, response -> unconfirmed.get().thenApply(names -> response.toBuilder().addAllUnconfirmedManagers(names)
        .addAllWarnings(unconfirmedWarning(names)).build()));
  }

  private static List<String> unconfirmedWarning(List<String> managers) {
    return managers.isEmpty() ? List.of() : List.of("these managers have not confirmed the change, and may grant the earlier "
        + "permissions until they receive it: " + String.join(", ", managers)
        + "; they are unreachable, slow, or older than 0.7");
  }

  private static Policy checked(ApplyPolicyRequest request) {
    Refusal.unlessGiven(request.hasPolicy());
    List<PolicyRules.Finding> faults = PolicyRules.errors(request.getPolicy());
    if (!faults.isEmpty()) {
      throw Refusal.invalidArgument(faults.stream().limit(MAX_LISTED).map(String::valueOf).collect(Collectors.joining("; ")));
    }
    return new Policy(request.getPolicy());
  }

  private static List<String> warnings(Policy policy, StoreView view) {
    List<String> warnings = new ArrayList<>(PolicyRisks.of(policy));
    StoppedBackups.warnings(policy, view).forEach(warnings::add);
    WebLogin.warnings(policy.message(), view.find(Index.NODE_BY_ROLE, Index.MANAGERS)).forEach(warnings::add);
    StoredObjects objects = new StoredObjects(view);
    List<String> broken = view.all(Table.SERVICE).stream().map(Service::getSpec)
        .flatMap(spec -> policy.ownerOf(spec.getAnnotations()).flatMap(team -> MemberRules.rejection(policy, team, spec, objects))
            .map(why -> "service " + spec.getAnnotations().getName()
                + " keeps running, but its next change by a member is rejected: "
                + why).stream())
        .sorted().toList();
    broken.stream().limit(MAX_LISTED).forEach(warnings::add);
    if (broken.size() > MAX_LISTED) {
      warnings.add(broken.size() - MAX_LISTED + " more services break the rules of their teams");
    }
    return warnings;
  }

  /** A policy file does not have them, and must not bring logins back. */
  private Policy withStoredRevocations(Policy policy, StoreView view) {
    AccessPolicy.Builder message = policy.message().toBuilder().clearRevocations();
    policies.in(view).ifPresent(stored -> message.addAllRevocations(stored.message().getRevocationsList()));
    return new Policy(message.build());
  }

  @Override
  public void revokeLogins(RevokeLoginsRequest request, StreamObserver<RevokeLoginsResponse> observer) {
    calls.writeThen(observer, () -> {
      String name = request.getUser();
      if (name.isBlank() || name.length() > MAX_NAME_LENGTH || name.chars().anyMatch(Character::isISOControl)) {
        throw Refusal.invalidArgument("the user must have 1 to " + MAX_NAME_LENGTH + " characters, and no control characters");
      }
      return _ -> CompletableFuture.completedFuture(tx -> revoke(name, tx));
    }, response -> unconfirmed.get().thenApply(names -> response.toBuilder().addAllWarnings(unconfirmedWarning(names)).build()));
  }

  /** The policy holds the revocation, so every manager ends streams and sessions as it does for a role that was taken away. */
  private RevokeLoginsResponse revoke(String name, Transaction tx) {
    AccessPolicy policy = policies.in(tx).map(Policy::message).filter(AccessPolicy::hasOidc)
        .orElseThrow(() -> Refusal.failedPrecondition("this swarm has no logins: its access policy lacks the key oidc"));
    store(tx, new Policy(Revocations.with(policy, name, environment.now())));
    List<Secret> renewed = List.copyOf(tx.find(Index.LOGIN_BY_USER, name));
    renewed.forEach(login -> Records.delete(tx, Table.SECRET, login.getId()));
    return RevokeLoginsResponse.newBuilder().setRenewedLogins(renewed.size()).build();
  }

  private static void store(Transaction tx, Policy policy) {
    Records.put(tx, Table.RESOURCE, policy.toResource(tx.get(Table.RESOURCE, Policy.ID)));
  }

  @Override
  public void getPolicy(GetPolicyRequest request, StreamObserver<GetPolicyResponse> observer) {
    calls.read(observer, () -> view -> {
      GetPolicyResponse.Builder answer = GetPolicyResponse.newBuilder();
      policies.in(view).ifPresent(policy -> answer.setPolicy(policy.message()).addAllWarnings(warnings(policy, view)));
      if (request.getWithUses()) {
        Teams.usageByTeam(view).forEach((team, use) -> answer.putUses(team, TeamQuota.newBuilder().setNanoCpus(use.nanoCpus())
            .setMemoryBytes(use.memoryBytes()).setTasks(use.tasks()).build()));
      }
      return answer.build();
    });
  }

  /** Reads the whole state, as the caller's view hides the policy. */
  @Override
  public void getRights(GetRightsRequest request, StreamObserver<GetRightsResponse> observer) {
    Optional<User> user = CallingUser.current();
    calls.read(observer, () -> _ -> {
      Optional<Policy> policy = policies.in(store.view());
      Rights rights = Rights.of(user, policy);
      GetRightsResponse.Builder answer = GetRightsResponse.newBuilder().setPolicyInForce(policy.isPresent())
          .setAdmin(rights.admin()).setOperator(rights.operator()).setViewer(rights.viewer());
      user.ifPresent(answer::setUser);
      rights.teams().forEach(team -> answer.addTeams(team.toBuilder().clearMembers()));
      return answer.build();
    });
  }

  @Override
  public void testDeployment(TestDeploymentRequest request, StreamObserver<TestDeploymentResponse> observer) {
    Optional<User> caller = CallingUser.current();
    calls.read(observer, () -> {
      int objects = request.getNetworksCount() + request.getSecretsCount() + request.getConfigsCount()
          + request.getVolumesCount() + request.getServicesCount();
      if (objects > MAX_TESTED) {
        throw Refusal.invalidArgument("a test may have at most " + MAX_TESTED + " objects, but this one has " + objects);
      }
      return _ -> {
        StoreView state = store.view();
        Optional<User> user = request.hasUser() ? Optional.of(tested(request.getUser(), caller, state)) : caller;
        return DryRunDeployment.of(environment, state, user.orElse(CallingUser.UNKNOWN), policies.rightsOf(user, state), request);
      };
    });
  }

  /** The response shows what the user sees, so only admins may test as another user. */
  private User tested(User named, Optional<User> caller, StoreView state) {
    if (!policies.rightsOf(caller, state).admin()) {
      return caller.filter(own -> own.getName().equals(named.getName()) && own.getGroupsList().containsAll(named.getGroupsList()))
          .orElseThrow(() -> Refusal.denied(caller.orElseThrow(), "test as somebody else: that is for admins"));
    }
    if (policies.in(state).isEmpty()) {
      throw Refusal.failedPrecondition("there is no policy, so every user has full access: apply one first");
    }
    // The test is about the user's next login.
    return named.toBuilder().setLastRevocation(Revocations.last(policies.in(state).get().message())).build();
  }

  @Override
  public void removePolicy(RemovePolicyRequest request, StreamObserver<RemovePolicyResponse> observer) {
    calls.writeThen(observer, () -> _ -> CompletableFuture.completedFuture(tx -> {
      Records.delete(tx, Table.RESOURCE, Policy.ID);
      Records.delete(tx, Table.EXTENSION, Policy.ID);
      return RemovePolicyResponse.getDefaultInstance();
    }), response -> unconfirmed.get().thenApply(names -> response.toBuilder().addAllWarnings(unconfirmedWarning(names)).build()));
  }
}
