package io.swarmd.dockerapi.dependency;

import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.UpdateSecretRequest;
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

/** Routes of secrets, whose data is never returned. */
public final class Secrets {

  private static final Set<String> FILTERS = Set.of("id", "name", "names", "label");

  private final Managers managers;
  private final References references;

  public Secrets(Managers managers) {
    this.managers = managers;
    this.references = new References(managers);
  }

  public void routes(Routes routes) {
    routes.get("/secrets", this::list).post("/secrets/create", this::create)
        .get("/secrets/{id}", call -> Reply.ok(DependencyShapes.SECRET.toJson(references.secret(call.variable("id")))))
        .post("/secrets/{id}/update", this::update).delete("/secrets/{id}", this::remove);
  }

  private Reply list(Call call) {
    Filters filters = Filters.of(call, FILTERS);
    ListSecretsRequest.Filters.Builder wanted = ListSecretsRequest.Filters.newBuilder()
        .addAllNamePrefixes(filters.get("name")).addAllNames(filters.get("names")).addAllIdPrefixes(filters.get("id"))
        .putAllLabels(filters.labels("label"));
    return Reply.list(managers.control().listSecrets(ListSecretsRequest.newBuilder().setFilters(wanted).build()).getSecretsList(),
        DependencyShapes.SECRET::toJson);
  }

  private static SecretSpec spec(Call call) {
    SecretSpec spec = (SecretSpec) DependencyShapes.SECRET_SPEC.fromJson(call.body());
    if (spec.hasTemplating() && call.version().before(1, 37)) {
      throw Failure.invalid("secret templating is not supported on the specified API version: " + call.version());
    }
    return spec;
  }

  private Reply create(Call call) {
    return Reply.created("ID", managers.control()
        .createSecret(CreateSecretRequest.newBuilder().setSpec(spec(call)).build()).getSecret().getId());
  }

  private Reply update(Call call) {
    Version version = ObjectVersion.of(call, "secret");
    managers.control().updateSecret(UpdateSecretRequest.newBuilder().setSecretVersion(version)
        .setSecretId(references.secret(call.variable("id")).getId()).setSpec(spec(call)).build());
    return Reply.ok();
  }

  private Reply remove(Call call) {
    managers.control().removeSecret(RemoveSecretRequest.newBuilder()
        .setSecretId(references.secret(call.variable("id")).getId()).build());
    return new Reply.Empty(204);
  }
}
