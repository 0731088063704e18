package io.swarmd.dockerapi.dependency;

import io.swarmd.api.ConfigSpec;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.RemoveConfigRequest;
import io.swarmd.api.UpdateConfigRequest;
import io.swarmd.api.Version;
import io.swarmd.dockerapi.cluster.Filters;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.cluster.ObjectVersion;
import io.swarmd.dockerapi.cluster.References;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.object.DependencyShapes;
import java.util.Set;

/** Routes of configs, whose data can be read back. */
public final class Configs {

  private static final Set<String> FILTERS = Set.of("id", "name", "label");

  private final Managers managers;
  private final References references;

  public Configs(Managers managers) {
    this.managers = managers;
    this.references = new References(managers);
  }

  public void routes(Routes routes) {
    routes.get("/configs", this::list).post("/configs/create", this::create)
        .get("/configs/{id}", call -> Reply.ok(DependencyShapes.CONFIG.toJson(references.config(call.variable("id")))))
        .post("/configs/{id}/update", this::update).delete("/configs/{id}", this::remove);
  }

  private Reply list(Call call) {
    Filters filters = Filters.of(call, FILTERS);
    ListConfigsRequest.Filters.Builder wanted = ListConfigsRequest.Filters.newBuilder()
        .addAllNamePrefixes(filters.get("name")).addAllIdPrefixes(filters.get("id"))
        .putAllLabels(filters.labels("label"));
    return Reply.list(managers.control().listConfigs(ListConfigsRequest.newBuilder().setFilters(wanted).build()).getConfigsList(),
        DependencyShapes.CONFIG::toJson);
  }

  private static ConfigSpec spec(Call call) {
    ConfigSpec spec = (ConfigSpec) DependencyShapes.CONFIG_SPEC.fromJson(call.body());
    if (spec.hasTemplating() && call.version().before(1, 37)) {
      throw Failure.invalid("config templating is not supported on the specified API version: " + call.version());
    }
    return spec;
  }

  private Reply create(Call call) {
    return Reply.created("ID", managers.control()
        .createConfig(CreateConfigRequest.newBuilder().setSpec(spec(call)).build()).getConfig().getId());
  }

  private Reply update(Call call) {
    Version version = ObjectVersion.of(call, "config");
    managers.control().updateConfig(UpdateConfigRequest.newBuilder().setConfigVersion(version)
        .setConfigId(references.config(call.variable("id")).getId()).setSpec(spec(call)).build());
    return Reply.ok();
  }

  private Reply remove(Call call) {
    managers.control().removeConfig(RemoveConfigRequest.newBuilder()
        .setConfigId(references.config(call.variable("id")).getId()).build());
    return new Reply.Empty(204);
  }
}
