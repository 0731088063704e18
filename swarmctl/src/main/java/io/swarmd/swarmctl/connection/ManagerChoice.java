package io.swarmd.swarmctl.connection;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.ListClustersResponse;
import io.swarmd.api.v1.IdentifyResponse;
import io.swarmd.api.v1.ManagerNodeGrpc;
import io.swarmd.model.text.VisibleText;
import io.swarmd.proto.CallFrame;
import io.swarmd.swarmctl.connection.ApiEndpoint.Connection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Connects to the first of a swarm's machines that answers as its manager. That is decided before any call of a command is sent,
 * so no call is ever repeated. Thread-safe.
 */
final class ManagerChoice {

  /** systemd accepts connections for a swarmd that hangs. This leaves time to answer the prompts of ssh. */
  private static final long ANSWER_TIMEOUT_SECONDS = 60;

  /** Prepares a new connection for calls. */
  interface Handshake<T> {
    T over(ApiEndpoint endpoint, Connection connection) throws IOException;
  }

  private final Optional<DockerContext> context;
  private final Function<String, String> environment;
  /** The one in use comes first. */
  private volatile List<ApiEndpoint> endpoints;

  /** @param named by the user; a context adds the machines that it knows */
  ManagerChoice(List<DockerHost> named, Function<String, String> environment) throws IOException {
    DockerHost first = named.getFirst();
    this.environment = environment;
    context = first.context().isEmpty() || !first.isSsh() ? Optional.empty()
        : Optional.of(DockerContext.named(first.context().get(), environment)).filter(found -> !found.swarm().id().isEmpty());
    Set<DockerHost> hosts = new LinkedHashSet<>(named);
    for (KnownSwarm.Member member : context.map(DockerContext::swarm).orElse(KnownSwarm.NONE).members()) {
      hosts.add(first.withAddress(member.address()));
    }
    List<ApiEndpoint> all = new ArrayList<>();
    for (DockerHost host : hosts) {
      all.add(new ApiEndpoint(host, environment, hosts.size() > 1));
    }
    endpoints = List.copyOf(all);
  }

  ApiEndpoint current() {
    return endpoints.getFirst();
  }

  List<DockerHost> hosts() {
    return endpoints.stream().map(ApiEndpoint::host).toList();
  }

  /** Tries this machine last from now on. Returns whether another one has become the current one. */
  boolean avoid(SshTarget machine) {
    ApiEndpoint before = current();
    moveToEnd(endpoint -> endpoint.host().isSsh() && DockerHost.sshTarget(endpoint.host().address()).equals(machine));
    return !before.equals(current());
  }

  private synchronized void moveToEnd(Predicate<ApiEndpoint> selection) {
    endpoints = endpoints.stream().sorted(Comparator.comparing(selection::test)).toList();
  }

  <T> T connect(Handshake<T> handshake) throws IOException {
    List<String> failures = new ArrayList<>();
    for (ApiEndpoint endpoint : endpoints) {
      try {
        T connected = attempt(endpoint, handshake);
        moveToEnd(other -> !other.equals(endpoint));
        failures.forEach(ManagerChoice::warn);
        context.ifPresent(known -> redirect(known, endpoint.host().address()));
        return connected;
      } catch (IOException unreachable) {
        if (endpoints.size() == 1) {
          throw unreachable;
        }
        failures.add(unreachable.getMessage());
      } catch (StatusRuntimeException rejected) {
        if (endpoints.size() == 1 || rejected.getStatus().getCode() == Status.Code.PERMISSION_DENIED) {
          throw rejected;
        }
        failures.add(Objects.requireNonNullElse(rejected.getStatus().getDescription(), rejected.getMessage()));
      }
    }
    throw new IOException("no manager answers:\n" + String.join("\n", failures));
  }

  private <T> T attempt(ApiEndpoint endpoint, Handshake<T> handshake) throws IOException {
    Connection connection = endpoint.open();
    CompletableFuture<Void> answered = new CompletableFuture<>();
    if (endpoints.size() > 1) {
      var _ = answered.orTimeout(ANSWER_TIMEOUT_SECONDS, TimeUnit.SECONDS).exceptionally(_ -> {
        connection.close();
        return null;
      });
    }
    try {
      if (context.isPresent() && !isIn(context.get().swarm(), endpoint, connection)) {
        throw Status.UNAVAILABLE.withDescription(endpoint.host().describe()
            + " is now in another swarm: to use that one, name it with --host").asRuntimeException();
      }
      return handshake.over(endpoint, connection);
    } catch (IOException broken) {
      connection.close();
      throw answered.isDone() ? new IOException(endpoint.host().describe() + " does not answer", broken)
          : endpoint.explain(broken);
    } catch (StatusRuntimeException rejected) {
      connection.close();
      throw rejected;
    } finally {
      answered.complete(null);
    }
  }

  /** Asks for the node's id first, which needs no leader. */
  private static boolean isIn(KnownSwarm swarm, ApiEndpoint endpoint, Connection connection) throws IOException {
    CallFrame node = ask(ManagerNodeGrpc.getIdentifyMethod(), endpoint, connection);
    if (node.kind() == CallFrame.Kind.MESSAGE
        && swarm.address(IdentifyResponse.parseFrom(node.content()).getNodeId()).isPresent()) {
      return true;
    }
    CallFrame clusters = ask(ControlGrpc.getListClustersMethod(), endpoint, connection);
    if (clusters.kind() != CallFrame.Kind.MESSAGE) {
      throw clusters.status().asRuntimeException();
    }
    return ListClustersResponse.parseFrom(clusters.content()).getClustersList().stream()
        .anyMatch(cluster -> cluster.getId().equals(swarm.id()));
  }

  private static CallFrame ask(MethodDescriptor<?, ?> method, ApiEndpoint endpoint, Connection connection) throws IOException {
    endpoint.call(connection, method, new CallFrame(CallFrame.Kind.MESSAGE, new byte[0]).encode());
    return CallFrame.read(connection.in(), Integer.MAX_VALUE);
  }

  /** docker reads only the context's one address, and the next command need not wait for a lost machine. */
  private void redirect(DockerContext known, String address) {
    try {
      DockerContext stored = DockerContext.named(known.name(), environment);
      if (stored.swarm().id().equals(known.swarm().id()) && !DockerHost.normalize(stored.host()).equals(address)) {
        stored.update(address, stored.swarm());
        System.err.println(VisibleText.message("The context " + known.name() + " now leads to " + address + "."));
      }
    } catch (IOException unwritten) {
      warn("the context " + known.name() + " cannot be changed to " + address + ": " + unwritten.getMessage());
    }
  }

  private static void warn(String text) {
    System.err.println("Warning: " + VisibleText.message(text));
  }
}
