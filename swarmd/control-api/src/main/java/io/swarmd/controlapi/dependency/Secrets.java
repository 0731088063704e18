package io.swarmd.controlapi.dependency;

import io.grpc.Status;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateSecretResponse;
import io.swarmd.api.GetSecretRequest;
import io.swarmd.api.GetSecretResponse;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.ListSecretsResponse;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.RemoveSecretResponse;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.Service;
import io.swarmd.api.UpdateSecretRequest;
import io.swarmd.api.UpdateSecretResponse;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.listing.Labels;
import io.swarmd.controlapi.listing.Names;
import io.swarmd.controlapi.listing.Union;
import io.swarmd.controlapi.named.NamedObjects;
import io.swarmd.controlapi.route.RouteUse;
import io.swarmd.loop.Environment;
import io.swarmd.model.expansion.SecretVariables;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.id.ObjectId;
import io.swarmd.model.image.RegistryLogin;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The calls for secrets (control sheet, section 10). Each checks its request and returns the rule to run. Responses never contain
 * the data; only nodes that need it get it.
 */
public final class Secrets {

  /** Upper limit in bytes, exclusive. */
  static final int DATA_BOUND = 500 * 1024;

  private static final Versions<Secret> VERSIONS = new Versions<>(Table.SECRET, Index.FORMER_SECRET, Index.SERVICE_BY_SECRET,
      secret -> secret.toBuilder().setFormer(true).setStillToReplace(true).build());

  private final Environment environment;

  public Secrets(Environment environment) {
    this.environment = environment;
  }

  /** Internal records have calls of their own. Only an unreadable one can be found and removed here. */
  private static Optional<InternalRecord> hiddenRecord(StoreView view, String id) {
    return InternalRecord.withKey(id).filter(_ -> view.get(Table.SECRET, id).filter(InternalRecord::isUnreadable).isEmpty());
  }

  /** Also finds secrets that are only marked as internal, as SwarmKit does. */
  public Function<StoreView, GetSecretResponse> get(GetSecretRequest request) {
    NamedObjects.checkId(Table.SECRET, request.getSecretId());
    return view -> {
      if (hiddenRecord(view, request.getSecretId()).isPresent()) {
        throw Refusal.notFound(Table.SECRET.name(), request.getSecretId());
      }
      return GetSecretResponse.newBuilder()
          .setSecret(withoutData(NamedObjects.find(view, Table.SECRET, request.getSecretId()))).build();
    };
  }

  public Function<StoreView, ListSecretsResponse> list(ListSecretsRequest request) {
    ListSecretsRequest.Filters filters = request.getFilters();
    return view -> ListSecretsResponse.newBuilder().addAllSecrets(Union.of(view, Table.SECRET,
            filters.getNamesList(), filters.getNamePrefixesList(), filters.getIdPrefixesList()).stream()
        .filter(secret -> !secret.getInternal())
        .filter(secret -> !secret.getFormer() || filters.getIdPrefixesList().contains(secret.getId()))
        .filter(secret -> Labels.match(filters.getLabelsMap(), secret.getSpec().getAnnotations().getLabelsMap()))
        .map(Secrets::withoutData).toList()).build();
  }

  /**
   * Also refuses a driver that this manager lacks, with the error text of Docker Engine. Teams and upgrades refuse first.
   *
   * @param drivers answers whether there is one with a name
   */
  public Function<StoreView, CompletableFuture<Function<Transaction, CreateSecretResponse>>> create(
      CreateSecretRequest request, Function<String, CompletableFuture<Boolean>> drivers) {
    Function<Transaction, CreateSecretResponse> creation = create(request);
    String driver = request.getSpec().getDriver().getName();
    return _ -> driver.isEmpty() ? CompletableFuture.completedFuture(creation)
        : drivers.apply(driver).thenApply(found -> found ? creation : creation.andThen(_ -> {
          throw Refusal.of(Status.UNKNOWN, "plugin \"" + driver + "\" not found");
        }));
  }

  public Function<Transaction, CreateSecretResponse> create(CreateSecretRequest request) {
    Refusal.unlessGiven(request.hasSpec());
    SecretSpec spec = request.getSpec();
    Names.checkFileName(spec.getAnnotations().getName());
    if (spec.hasDriver()) {
      checkDriver(spec);
    } else {
      DependencyRules.checkSize(Table.SECRET, spec.getData(), DATA_BOUND);
    }
    checkLogin(spec);
    Secret secret = Secret.newBuilder().setId(ObjectId.next(environment.random())).setSpec(spec).build();
    return tx -> CreateSecretResponse.newBuilder()
        .setSecret(withoutData(NamedObjects.store(tx, Table.SECRET, secret))).build();
  }

  /** Nodes would use it without saying what is wrong. */
  private static void checkLogin(SecretSpec spec) {
    if (RegistryLogin.registry(spec).isPresent()) {
      try {
        RegistryLogin.encoded(spec);
      } catch (IllegalArgumentException wrong) {
        throw Refusal.invalidArgument(wrong.getMessage());
      }
    }
  }

  private static void checkDriver(SecretSpec spec) {
    if (spec.getDriver().getName().isEmpty()) {
      throw Refusal.invalidArgument("secret driver must have a name");
    }
    if (!spec.getData().isEmpty()) {
      throw Refusal.invalidArgument("a secret with a driver has no data: change its value where the driver "
          + spec.getDriver().getName() + " gets it");
    }
  }

  public Function<Transaction, UpdateSecretResponse> update(UpdateSecretRequest request) {
    Refusal.unlessGiven(request.getSecretId());
    Refusal.unlessGiven(request.hasSecretVersion());
    Refusal.unlessGiven(request.hasSpec());
    Refusal.ifInternal(request.getSecretId(), InternalRecord.withKey(request.getSecretId()));
    SecretSpec asked = request.getSpec();
    if (asked.hasDriver()) {
      checkDriver(asked);
    }
    if (!asked.getData().isEmpty()) {
      DependencyRules.checkSize(Table.SECRET, asked.getData(), DATA_BOUND);
    }
    Secret next = Secret.newBuilder().setId(ObjectId.next(environment.random())).setSpec(asked).build();
    return tx -> {
      Secret stored = NamedObjects.find(tx, Table.SECRET, request.getSecretId());
      VERSIONS.rejectFormer(stored, request.getSecretVersion());
      DependencyRules.checkSameName(Table.SECRET, stored.getSpec().getAnnotations(), asked.getAnnotations());
      Secret.Builder changed = stored.toBuilder();
      changed.getMetaBuilder().setVersion(request.getSecretVersion());
      checkLogin(asked.getData().isEmpty() ? asked.toBuilder().setData(stored.getSpec().getData()).build() : asked);
      if ((!asked.getData().isEmpty() || asked.hasDriver()) && !sameContent(asked, stored.getSpec())) {
        DependencyRules.checkSameStack(Table.SECRET, stored.getSpec().getAnnotations(), asked.getAnnotations());
        RouteUse.checkSecret(tx, next);
        checkVariables(tx, stored, asked);
        return UpdateSecretResponse.newBuilder()
            .setSecret(withoutData(VERSIONS.replace(tx, changed.build(), next.toBuilder().setInternal(stored.getInternal())
            .build())))
            .build();
      }
      changed.getSpecBuilder().getAnnotationsBuilder().clearLabels().putAllLabels(
          DependencyRules.labels(stored.getSpec().getAnnotations(), asked.getAnnotations(), !asked.getData().isEmpty()));
      return UpdateSecretResponse.newBuilder()
          .setSecret(withoutData(tx.update(Table.SECRET, changed.build()))).build();
    };
  }

  /** The services would be updated, and their new tasks rejected. */
  private static void checkVariables(Transaction tx, Secret stored, SecretSpec asked) {
    for (Service user : asked.hasTemplating() ? List.<Service>of() : tx.find(Index.SERVICE_BY_SECRET, stored.getId())) {
      try {
        SecretVariables.of(user.getSpec().getAnnotations(), user.getSpec().getTask()).forEach((variable, reference) -> {
          if (reference.getSecretId().equals(stored.getId())) {
            SecretVariables.value(variable, reference.getSecretName(), asked.getData());
          }
        });
      } catch (IllegalArgumentException wrong) {
        throw Refusal.invalidArgument("service " + user.getSpec().getAnnotations().getName() + ": " + wrong.getMessage());
      }
    }
  }

  /** Compares the data in constant time, so that nobody can guess it byte by byte. */
  private static boolean sameContent(SecretSpec asked, SecretSpec stored) {
    return MessageDigest.isEqual(asked.getData().toByteArray(), stored.getData().toByteArray())
        && asked.getTemplating().equals(stored.getTemplating()) && asked.getDriver().equals(stored.getDriver());
  }

  public Function<Transaction, RemoveSecretResponse> remove(RemoveSecretRequest request) {
    NamedObjects.checkId(Table.SECRET, request.getSecretId());
    return tx -> {
      Refusal.ifInternal(request.getSecretId(), hiddenRecord(tx, request.getSecretId()));
      // Their drivers need it to attach and delete the storage, too.
      tx.get(Table.SECRET, request.getSecretId()).ifPresent(secret ->
          NamedObjects.refuseIfUsed(Table.SECRET, secret, Table.VOLUME, VERSIONS.removedWith(tx, secret)
              .flatMap(each -> tx.find(Index.VOLUME_BY_SECRET, each.getId()).stream()).distinct()));
      tx.get(Table.SECRET, request.getSecretId()).ifPresent(secret -> RouteUse.checkUnused(tx, secret));
      VERSIONS.remove(tx, request.getSecretId());
      return RemoveSecretResponse.getDefaultInstance();
    };
  }

  private static Secret withoutData(Secret secret) {
    return secret.toBuilder().setSpec(secret.getSpec().toBuilder().clearData()).build();
  }
}
