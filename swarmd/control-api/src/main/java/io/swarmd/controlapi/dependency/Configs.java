package io.swarmd.controlapi.dependency;

import io.swarmd.api.Config;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.CreateConfigResponse;
import io.swarmd.api.GetConfigRequest;
import io.swarmd.api.GetConfigResponse;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListConfigsResponse;
import io.swarmd.api.RemoveConfigRequest;
import io.swarmd.api.RemoveConfigResponse;
import io.swarmd.api.UpdateConfigRequest;
import io.swarmd.api.UpdateConfigResponse;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.listing.Labels;
import io.swarmd.controlapi.listing.Names;
import io.swarmd.controlapi.listing.Union;
import io.swarmd.controlapi.named.NamedObjects;
import io.swarmd.loop.Environment;
import io.swarmd.model.id.ObjectId;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.function.Function;

/**
 * The calls for configs (control sheet, section 11). Their data is visible to all callers. Each checks its request and returns
 * the rule to run.
 */
public final class Configs {

  /** Upper limit in bytes, exclusive. */
  static final int DATA_BOUND = 1000 * 1024;

  private static final Versions<Config> VERSIONS = new Versions<>(Table.CONFIG, Index.FORMER_CONFIG, Index.SERVICE_BY_CONFIG,
      config -> config.toBuilder().setFormer(true).setStillToReplace(true).build());

  private final Environment environment;

  public Configs(Environment environment) {
    this.environment = environment;
  }

  public Function<StoreView, GetConfigResponse> get(GetConfigRequest request) {
    NamedObjects.checkId(Table.CONFIG, request.getConfigId());
    return view -> GetConfigResponse.newBuilder()
        .setConfig(NamedObjects.find(view, Table.CONFIG, request.getConfigId())).build();
  }

  public Function<StoreView, ListConfigsResponse> list(ListConfigsRequest request) {
    ListConfigsRequest.Filters filters = request.getFilters();
    return view -> ListConfigsResponse.newBuilder().addAllConfigs(Union.of(view, Table.CONFIG,
            filters.getNamesList(), filters.getNamePrefixesList(), filters.getIdPrefixesList()).stream()
        .filter(config -> !config.getFormer() || filters.getIdPrefixesList().contains(config.getId()))
        .filter(config -> Labels.match(filters.getLabelsMap(), config.getSpec().getAnnotations().getLabelsMap()))
        .toList()).build();
  }

  public Function<Transaction, CreateConfigResponse> create(CreateConfigRequest request) {
    Refusal.unlessGiven(request.hasSpec());
    ConfigSpec spec = request.getSpec();
    Names.checkFileName(spec.getAnnotations().getName());
    DependencyRules.checkSize(Table.CONFIG, spec.getData(), DATA_BOUND);
    Config config = Config.newBuilder().setId(ObjectId.next(environment.random())).setSpec(spec).build();
    return tx -> CreateConfigResponse.newBuilder()
        .setConfig(NamedObjects.store(tx, Table.CONFIG, config)).build();
  }

  public Function<Transaction, UpdateConfigResponse> update(UpdateConfigRequest request) {
    Refusal.unlessGiven(request.getConfigId());
    Refusal.unlessGiven(request.hasConfigVersion());
    Refusal.unlessGiven(request.hasSpec());
    ConfigSpec asked = request.getSpec();
    if (!asked.getData().isEmpty()) {
      DependencyRules.checkSize(Table.CONFIG, asked.getData(), DATA_BOUND);
    }
    Config next = Config.newBuilder().setId(ObjectId.next(environment.random())).setSpec(asked).build();
    return tx -> {
      Config stored = NamedObjects.find(tx, Table.CONFIG, request.getConfigId());
      VERSIONS.rejectFormer(stored, request.getConfigVersion());
      DependencyRules.checkSameName(Table.CONFIG, stored.getSpec().getAnnotations(), asked.getAnnotations());
      Config.Builder changed = stored.toBuilder();
      changed.getMetaBuilder().setVersion(request.getConfigVersion());
      if (!asked.getData().isEmpty() && !sameContent(asked, stored.getSpec())) {
        DependencyRules.checkSameStack(Table.CONFIG, stored.getSpec().getAnnotations(), asked.getAnnotations());
        return UpdateConfigResponse.newBuilder().setConfig(VERSIONS.replace(tx, changed.build(), next)).build();
      }
      changed.getSpecBuilder().getAnnotationsBuilder().clearLabels().putAllLabels(
          DependencyRules.labels(stored.getSpec().getAnnotations(), asked.getAnnotations(), !asked.getData().isEmpty()));
      return UpdateConfigResponse.newBuilder().setConfig(tx.update(Table.CONFIG, changed.build())).build();
    };
  }

  private static boolean sameContent(ConfigSpec asked, ConfigSpec stored) {
    return asked.getData().equals(stored.getData()) && asked.getTemplating().equals(stored.getTemplating());
  }

  public Function<Transaction, RemoveConfigResponse> remove(RemoveConfigRequest request) {
    NamedObjects.checkId(Table.CONFIG, request.getConfigId());
    return tx -> {
      VERSIONS.remove(tx, request.getConfigId());
      return RemoveConfigResponse.getDefaultInstance();
    };
  }
}
