package io.swarmd.stacks.deploy;

import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Annotations;
import io.swarmd.api.Config;
import io.swarmd.api.RemoveConfigRequest;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.api.v1.TestedObject.Action;
import io.swarmd.controlapi.call.DryRun;
import io.swarmd.controlapi.dependency.Configs;
import io.swarmd.controlapi.dependency.Secrets;
import io.swarmd.loop.Environment;
import io.swarmd.model.files.UploadedFileName;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.service.Stack;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Removes the uploaded files of a stack that no kept revision, and no version of its services, refers to. */
record UnusedFiles(Environment environment, DryRun copy, String stack) {

  /** Returns those that it has removed from the copy. */
  List<TestedObject> remove() {
    List<Secret> secrets = uploaded(Table.SECRET, secret -> secret.getSpec().getAnnotations());
    List<Config> configs = uploaded(Table.CONFIG, config -> config.getSpec().getAnnotations());
    if (secrets.isEmpty() && configs.isEmpty()) {
      return List.of();
    }
    Set<String> needed = neededNames();
    List<TestedObject> removed = new ArrayList<>();
    for (Secret secret : secrets) {
      RemoveSecretRequest request = RemoveSecretRequest.newBuilder().setSecretId(secret.getId()).build();
      remove(Table.SECRET, secret, needed, new Secrets(environment).remove(request)).ifPresent(removed::add);
    }
    for (Config config : configs) {
      RemoveConfigRequest request = RemoveConfigRequest.newBuilder().setConfigId(config.getId()).build();
      remove(Table.CONFIG, config, needed, new Configs(environment).remove(request)).ifPresent(removed::add);
    }
    return removed;
  }

  private <T extends Message> List<T> uploaded(Table<T> table, Function<T, Annotations> annotations) {
    return copy.view().byNamePrefix(table, UploadedFileName.prefix(stack)).stream()
        .filter(object -> !table.isFormer(object) && Stack.of(annotations.apply(object)).equals(stack))
        .filter(object -> UploadedFileName.isUploadedFile(annotations.apply(object)))
        .sorted(Comparator.comparing(table::objectName)).toList();
  }

  private Set<String> neededNames() {
    StackView view = new StackView(copy.unfiltered(), stack);
    Set<String> names = new HashSet<>(view.fileNames(view.history()));
    for (Service service : view.services()) {
      List<ServiceSpec> specs = new ArrayList<>(List.of(service.getSpec(), service.getPreviousSpec()));
      ServiceHistory.of(service, view.store().get(Table.RESOURCE, service.getId())).forEach(old -> specs.add(old.getSpec()));
      for (ServiceSpec spec : specs) {
        spec.getTask().getContainer().getSecretsList().forEach(secret -> names.add(secret.getSecretName()));
        spec.getTask().getContainer().getConfigsList().forEach(config -> names.add(config.getConfigName()));
      }
    }
    return names;
  }

  private <T extends Message> Optional<TestedObject> remove(Table<T> table, T file, Set<String> needed,
      Function<Transaction, ?> removal) {
    String name = table.objectName(file);
    if (needed.contains(name)) {
      return Optional.empty();
    }
    try {
      copy.write(removal);
    } catch (StatusRuntimeException usedOutsideTheStack) {
      return Optional.empty();
    }
    return Optional.of(TestedObject.newBuilder().setKind(table.name()).setName(name).setAction(Action.REMOVE).build());
  }
}
