package io.swarmd.swarmctl;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Annotations;
import io.swarmd.api.Config;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.CreateConfigResponse;
import io.swarmd.api.CreateExtensionRequest;
import io.swarmd.api.CreateExtensionResponse;
import io.swarmd.api.CreateResourceRequest;
import io.swarmd.api.CreateResourceResponse;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateSecretResponse;
import io.swarmd.api.Extension;
import io.swarmd.api.GetResourceRequest;
import io.swarmd.api.GetResourceResponse;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListConfigsResponse;
import io.swarmd.api.ListResourcesRequest;
import io.swarmd.api.ListResourcesResponse;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.ListSecretsResponse;
import io.swarmd.api.RemoveConfigRequest;
import io.swarmd.api.RemoveConfigResponse;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.RemoveSecretResponse;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.UpdateConfigRequest;
import io.swarmd.api.UpdateConfigResponse;
import io.swarmd.api.UpdateResourceRequest;
import io.swarmd.api.UpdateResourceResponse;
import io.swarmd.api.UpdateSecretRequest;
import io.swarmd.api.UpdateSecretResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;

/** The part of the fake Control service for secrets, configs and networks. It records requests for changes. */
abstract class FakeDependencies extends ControlGrpc.ControlImplBase {

  final List<Secret> secrets = new CopyOnWriteArrayList<>();
  final List<Config> configs = new CopyOnWriteArrayList<>();
  final List<Resource> resources = new CopyOnWriteArrayList<>();
  final List<Message> changes = new CopyOnWriteArrayList<>();
  /** All list requests. */
  final List<Message> questions = new CopyOnWriteArrayList<>();
  Status refusal = Status.OK;
  /** Selects the changes that it refuses, if it refuses any. */
  Predicate<Message> refused = request -> true;
  /** Runs at each list request. */
  Runnable onQuestion = () -> {};

  final void note(Message question) {
    questions.add(question);
    onQuestion.run();
  }

  final <R> void answer(StreamObserver<R> observer, R response) {
    observer.onNext(response);
    observer.onCompleted();
  }

  final <R> void change(StreamObserver<R> observer, Message request, R response) {
    if (!refusal.isOk() && refused.test(request)) {
      observer.onError(refusal.asRuntimeException());
      return;
    }
    changes.add(request);
    answer(observer, response);
  }

  /** Returns the objects that have all of the labels. An empty value stands for any. */
  static <T> List<T> labelled(List<T> objects, Map<String, String> labels, Function<T, Annotations> annotations) {
    return objects.stream().filter(object -> labels.entrySet().stream().allMatch(label -> {
      String value = annotations.apply(object).getLabelsMap().get(label.getKey());
      return value != null && (label.getValue().isEmpty() || label.getValue().equals(value));
    })).toList();
  }

  /** Returns what any of the filters matches, with names in any case, as managers do for secrets and configs. */
  private static <T> List<T> union(List<T> objects, List<String> names, List<String> prefixes,
      Function<T, String> name, Function<T, String> id) {
    return objects.stream().filter(object -> names.isEmpty() && prefixes.isEmpty()
        || names.stream().anyMatch(name.apply(object)::equalsIgnoreCase)
        || prefixes.stream().anyMatch(id.apply(object)::startsWith)).toList();
  }

  @Override
  public void listSecrets(ListSecretsRequest request, StreamObserver<ListSecretsResponse> observer) {
    note(request);
    answer(observer, ListSecretsResponse.newBuilder().addAllSecrets(union(labelled(secrets,
        request.getFilters().getLabelsMap(), secret -> secret.getSpec().getAnnotations()), request.getFilters().getNamesList(),
        request.getFilters().getIdPrefixesList(), secret -> secret.getSpec().getAnnotations().getName(),
        Secret::getId)).build());
  }

  @Override
  public void createSecret(CreateSecretRequest request, StreamObserver<CreateSecretResponse> observer) {
    change(observer, request, CreateSecretResponse.newBuilder()
        .setSecret(Secret.newBuilder().setId("created-id").setSpec(request.getSpec())).build());
  }

  @Override
  public void updateSecret(UpdateSecretRequest request, StreamObserver<UpdateSecretResponse> observer) {
    change(observer, request, UpdateSecretResponse.newBuilder().setSecret(Secret.newBuilder()
        .setId(request.getSpec().getData().isEmpty() ? request.getSecretId() : "new-id")).build());
  }

  @Override
  public void removeSecret(RemoveSecretRequest request, StreamObserver<RemoveSecretResponse> observer) {
    change(observer, request, RemoveSecretResponse.getDefaultInstance());
  }

  @Override
  public void listConfigs(ListConfigsRequest request, StreamObserver<ListConfigsResponse> observer) {
    note(request);
    answer(observer, ListConfigsResponse.newBuilder().addAllConfigs(union(labelled(configs,
        request.getFilters().getLabelsMap(), config -> config.getSpec().getAnnotations()), request.getFilters().getNamesList(),
        request.getFilters().getIdPrefixesList(), config -> config.getSpec().getAnnotations().getName(),
        Config::getId)).build());
  }

  @Override
  public void createConfig(CreateConfigRequest request, StreamObserver<CreateConfigResponse> observer) {
    change(observer, request, CreateConfigResponse.newBuilder()
        .setConfig(Config.newBuilder().setId("created-id").setSpec(request.getSpec())).build());
  }

  @Override
  public void updateConfig(UpdateConfigRequest request, StreamObserver<UpdateConfigResponse> observer) {
    change(observer, request, UpdateConfigResponse.newBuilder().setConfig(Config.newBuilder()
        .setId(isStored(request.getSpec()) ? request.getConfigId() : "new-id")).build());
  }

  private boolean isStored(ConfigSpec spec) {
    return configs.stream().anyMatch(config -> config.getSpec().getData().equals(spec.getData()));
  }

  @Override
  public void removeConfig(RemoveConfigRequest request, StreamObserver<RemoveConfigResponse> observer) {
    change(observer, request, RemoveConfigResponse.getDefaultInstance());
  }

  @Override
  public void listResources(ListResourcesRequest request, StreamObserver<ListResourcesResponse> observer) {
    note(request);
    answer(observer, ListResourcesResponse.newBuilder().addAllResources(union(resources,
        request.getFilters().getNamesList(), request.getFilters().getIdPrefixesList(),
        resource -> resource.getAnnotations().getName(), Resource::getId)).build());
  }

  @Override
  public void getResource(GetResourceRequest request, StreamObserver<GetResourceResponse> observer) {
    resources.stream().filter(resource -> resource.getId().equals(request.getResourceId())).findFirst().ifPresentOrElse(
        resource -> answer(observer, GetResourceResponse.newBuilder().setResource(resource).build()),
        () -> observer.onError(Status.NOT_FOUND.withDescription("not found").asRuntimeException()));
  }

  @Override
  public void createResource(CreateResourceRequest request, StreamObserver<CreateResourceResponse> observer) {
    change(observer, request, CreateResourceResponse.newBuilder()
        .setResource(Resource.newBuilder().setId("created-id")).build());
  }

  @Override
  public void updateResource(UpdateResourceRequest request, StreamObserver<UpdateResourceResponse> observer) {
    change(observer, request, UpdateResourceResponse.getDefaultInstance());
  }

  @Override
  public void createExtension(CreateExtensionRequest request, StreamObserver<CreateExtensionResponse> observer) {
    change(observer, request, CreateExtensionResponse.newBuilder()
        .setExtension(Extension.newBuilder().setId("created-id")).build());
  }
}
