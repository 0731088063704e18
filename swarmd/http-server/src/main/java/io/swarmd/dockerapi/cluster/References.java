package io.swarmd.dockerapi.cluster;

import io.swarmd.api.Config;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Node;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.dockerapi.http.Failure;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Resolves references in paths and filters: by full id, then by name, then by id prefix (engine sheet, 3.1). */
public record References(Managers managers) {

  public Service service(String reference) {
    return find("service", reference, Service::getId, service -> service.getSpec().getAnnotations().getName(),
        () -> managers.control().listServices(ListServicesRequest.newBuilder().setFilters(
            ListServicesRequest.Filters.newBuilder().addNames(reference)).build()).getServicesList(),
        () -> managers.control().listServices(ListServicesRequest.newBuilder().setFilters(
            ListServicesRequest.Filters.newBuilder().addIdPrefixes(reference)).build()).getServicesList());
  }

  public Node node(String reference) {
    return find("node", reference, Node::getId, node -> node.getDescription().getHostname(),
        () -> withoutManagersBeside(managers.control().listNodes(ListNodesRequest.newBuilder().setFilters(
            ListNodesRequest.Filters.newBuilder().addNames(reference)).build()).getNodesList()),
        () -> managers.control().listNodes(ListNodesRequest.newBuilder().setFilters(
            ListNodesRequest.Filters.newBuilder().addIdPrefixes(reference)).build()).getNodesList());
  }

  /** Where a Docker Engine and a manager are shown as one node, their name refers to the Engine. */
  private static List<Node> withoutManagersBeside(List<Node> nodes) {
    List<Node> managers = SharedMachine.all(nodes).stream().map(SharedMachine::manager).toList();
    return nodes.stream().filter(node -> !managers.contains(node)).toList();
  }

  public Task task(String reference) {
    return find("task", reference, Task::getId, task -> task.getAnnotations().getName(),
        () -> managers.control().listTasks(ListTasksRequest.newBuilder().setFilters(
            ListTasksRequest.Filters.newBuilder().addNames(reference)).build()).getTasksList(),
        () -> managers.control().listTasks(ListTasksRequest.newBuilder().setFilters(
            ListTasksRequest.Filters.newBuilder().addIdPrefixes(reference)).build()).getTasksList());
  }

  public Secret secret(String reference) {
    return find("secret", reference, Secret::getId, secret -> secret.getSpec().getAnnotations().getName(),
        () -> managers.control().listSecrets(ListSecretsRequest.newBuilder().setFilters(
            ListSecretsRequest.Filters.newBuilder().addNames(reference)).build()).getSecretsList(),
        () -> managers.control().listSecrets(ListSecretsRequest.newBuilder().setFilters(
            ListSecretsRequest.Filters.newBuilder().addIdPrefixes(reference)).build()).getSecretsList());
  }

  public Config config(String reference) {
    return find("config", reference, Config::getId, config -> config.getSpec().getAnnotations().getName(),
        () -> managers.control().listConfigs(ListConfigsRequest.newBuilder().setFilters(
            ListConfigsRequest.Filters.newBuilder().addNames(reference)).build()).getConfigsList(),
        () -> managers.control().listConfigs(ListConfigsRequest.newBuilder().setFilters(
            ListConfigsRequest.Filters.newBuilder().addIdPrefixes(reference)).build()).getConfigsList());
  }

  /** A full id is also a prefix, so two requests suffice. */
  private static <T> T find(String kind, String reference, Function<T, String> id, Function<T, String> name,
      Supplier<List<T>> named, Supplier<List<T>> beginning) {
    List<T> byId = beginning.get();
    List<T> whole = byId.stream().filter(object -> id.apply(object).equals(reference)).toList();
    List<T> byName = whole.isEmpty()
        ? named.get().stream().filter(object -> name.apply(object).equals(reference)).toList() : List.of();
    return only(kind, reference, !whole.isEmpty() ? whole : !byName.isEmpty() ? byName : byId);
  }

  private static <T> T only(String kind, String reference, List<T> found) {
    if (found.isEmpty()) {
      throw Failure.notFound(kind + " " + reference + " not found");
    }
    if (found.size() > 1) {
      throw Failure.invalid(kind + " " + reference + " is ambiguous (" + found.size() + " matches found)");
    }
    return found.getFirst();
  }
}
