package io.swarmd.stacks.deploy;

import com.google.protobuf.ByteString;
import io.swarmd.api.Config;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.controlapi.named.NamedObjects;
import io.swarmd.model.access.Rights;
import io.swarmd.model.stack.DeployRequests;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the data that a request gives only by its digest: in the stored secret or config of that name, or among the uploads. */
final class RequestData {

  private final DeployStackRequest request;
  private final UploadedData uploads;
  private final StoreView store;
  private final Rights rights;
  private final DeployStackRequest.Builder complete;
  private final Set<String> missing = new LinkedHashSet<>();

  /** @param store unfiltered, as it has the data of secrets */
  RequestData(DeployStackRequest request, UploadedData uploads, StoreView store, Rights rights) {
    this.request = request;
    this.uploads = uploads;
    this.store = store;
    this.rights = rights;
    this.complete = request.toBuilder();
    for (SecretSpec.Builder spec : complete.getSecretsBuilderList()) {
      String name = spec.getAnnotations().getName();
      spec.setData(find(spec.getData(), request.getSecretDigestsOrDefault(name, ""), storedSecret(name)));
    }
    for (ConfigSpec.Builder spec : complete.getConfigsBuilderList()) {
      String name = spec.getAnnotations().getName();
      spec.setData(find(spec.getData(), request.getConfigDigestsOrDefault(name, ""), storedConfig(name)));
    }
  }

  /** Only its owners may learn whether a digest matches. */
  private Optional<ByteString> storedSecret(String name) {
    return NamedObjects.current(store, Table.SECRET, name).filter(secret -> !secret.getInternal()).map(Secret::getSpec)
        .filter(spec -> rights.owns(spec.getAnnotations())).map(SecretSpec::getData);
  }

  private Optional<ByteString> storedConfig(String name) {
    return NamedObjects.current(store, Table.CONFIG, name).map(Config::getSpec).filter(spec -> rights.owns(spec.getAnnotations()))
        .map(ConfigSpec::getData);
  }

  /** @param digest empty if the request has the data itself */
  private ByteString find(ByteString inRequest, String digest, Optional<ByteString> stored) {
    if (digest.isEmpty()) {
      return inRequest;
    }
    if (stored.isPresent() && DeployRequests.digest(stored.get()).equals(digest)) {
      return stored.get();
    }
    Optional<ByteString> uploaded = uploads.find(request.getApply().getStack(), digest);
    if (uploaded.isEmpty()) {
      missing.add(digest);
    }
    return uploaded.orElse(ByteString.EMPTY);
  }

  Set<String> missingDigests() {
    return missing;
  }

  /** The request with all data, once no digest is missing. */
  DeployStackRequest completeRequest() {
    return complete.build();
  }

  List<String> digests() {
    return Stream.concat(request.getSecretDigestsMap().values().stream(), request.getConfigDigestsMap().values().stream())
        .toList();
  }
}
