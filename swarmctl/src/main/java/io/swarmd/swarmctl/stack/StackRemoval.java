package io.swarmd.swarmctl.stack;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Annotations;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.RemoveConfigRequest;
import io.swarmd.api.RemoveNetworkRequest;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.model.service.Stack;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.FailureReason;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.data.StackData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Removes a stack's objects, and on request its volumes. */
final class StackRemoval {

  /** Networks are free once the managers have told the nodes to stop the tasks of removed services. */
  private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(10);
  /** Volumes are free only once those tasks have stopped. */
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

  private record Removal(String kind, Annotations annotations, Runnable removal) {

    @Override
    public String toString() {
      return kind + " " + annotations.getName();
    }
  }

  private StackRemoval() {}

  static Command command() {
    return Command.of("remove", "Remove stacks with their networks, secrets and configs; volumes are kept", "<stack>...",
        ArgumentRule.some("stack missing"), List.of(StackData.VOLUMES, StackData.YES),
        in -> in.forEachArgument(stack -> remove(in, stack))).alias("rm", "down");
  }

  private static void remove(Invocation in, String stack) {
    List<Removal> found = find(in, stack);
    if (in.on(StackData.VOLUMES.name())) {
      StackData data = StackData.confirmed(in, stack, StackCommands.services(in, stack));
      data.volumes().forEach(name -> found.add(new Removal("volume", Annotations.newBuilder().setName(name).build(),
          () -> data.remove(name))));
      data.directories().forEach(name -> found.add(new Removal("the home of", Annotations.newBuilder().setName(name).build(),
          () -> data.forget(name))));
    }
    if (found.isEmpty()) {
      in.err().println("Nothing found in stack: " + stack);
      return;
    }
    List<String> faults = new ArrayList<>();
    for (Removal object : found) {
      in.out().println("Removing " + object);
      in.out().flush();
      tryRemove(in, object).ifPresent(reason -> faults.add(object + ": " + reason));
    }
    if (!faults.isEmpty()) {
      throw new CommandException("not all of stack " + stack + " was removed: " + String.join("; ", faults));
    }
  }

  /** Returns the objects in the order in which they become free. */
  private static List<Removal> find(Invocation in, String stack) {
    List<Removal> found = new ArrayList<>();
    StackCommands.services(in, stack).forEach(service -> found.add(new Removal("service", service.getSpec().getAnnotations(),
        () -> removeService(in, service.getId()))));
    in.control().listSecrets(ListSecretsRequest.newBuilder()
        .setFilters(ListSecretsRequest.Filters.newBuilder().putLabels(Stack.LABEL, stack)).build()).getSecretsList()
        .forEach(secret -> found.add(new Removal("secret", secret.getSpec().getAnnotations(),
            () -> in.control().removeSecret(RemoveSecretRequest.newBuilder().setSecretId(secret.getId()).build()))));
    in.control().listConfigs(ListConfigsRequest.newBuilder()
        .setFilters(ListConfigsRequest.Filters.newBuilder().putLabels(Stack.LABEL, stack)).build()).getConfigsList()
        .forEach(config -> found.add(new Removal("config", config.getSpec().getAnnotations(),
            () -> in.control().removeConfig(RemoveConfigRequest.newBuilder().setConfigId(config.getId()).build()))));
    in.control().listNetworks(ListNetworksRequest.newBuilder()
        .setFilters(ListNetworksRequest.Filters.newBuilder().putLabels(Stack.LABEL, stack)).build()).getNetworksList()
        .forEach(network -> found.add(new Removal("network", network.getSpec().getAnnotations(),
            () -> in.control().removeNetwork(RemoveNetworkRequest.newBuilder().setNetworkId(network.getId()).build()))));
    return found;
  }

  /** Managers warn of the data that is left, which the user may be about to delete. */
  private static void removeService(Invocation in, String id) {
    List<String> warnings =
        in.control().removeService(RemoveServiceRequest.newBuilder().setServiceId(id).build()).getWarningsList();
    if (!in.on(StackData.VOLUMES.name())) {
      in.warn(warnings);
    }
  }

  /** Removes an object, and returns why it is still there; empty when it is gone. */
  private static Optional<String> tryRemove(Invocation in, Removal object) {
    for (long began = in.nanos();; in.sleep(RETRY_INTERVAL)) {
      try {
        object.removal.run();
        return Optional.empty();
      } catch (StatusRuntimeException refused) {
        Status.Code code = refused.getStatus().getCode();
        if (code == Status.Code.NOT_FOUND) {
          return Optional.empty();
        }
        Duration timeout = object.kind.equals("volume") ? STOP_TIMEOUT : REMOVAL_TIMEOUT;
        if (code != Status.Code.FAILED_PRECONDITION || in.nanos() - began > timeout.toNanos()) {
          return Optional.of(FailureReason.of(refused.getStatus()));
        }
      }
    }
  }
}
