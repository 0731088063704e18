package io.swarmd.swarmd.executor;

import io.swarmd.agent.process.ProcessExecutor;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.loop.Environment;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.network.NodeNetworks;
import io.swarmd.network.kernel.linux.LinuxKernel;
import io.swarmd.swarmd.flags.DataPath;
import io.swarmd.swarmd.flags.TunnelOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The processes, rules, interfaces and namespaces that a stopped daemon leaves for the next one. */
public final class Leftovers {

  private Leftovers() {}

  /**
   * Returns descriptions of the removed resources.
   *
   * @param directory open, so that no daemon uses it
   */
  public static List<String> remove(StateDirectory directory) {
    List<String> removed = new ArrayList<>();
    removeProcesses(ExecutorChoice.records(directory.path()), "the tasks that were processes", removed);
    removeProcesses(ExecutorChoice.proxies(directory.path()), "the proxies", removed);
    StoredNode node = new StoredNode(directory.certificates());
    // The networks of this machine may belong to a node with another state directory.
    if (!node.id().isEmpty() && NodeNetworks.hasLeftovers(new LinuxKernel(), node.id())) {
      Environment environment = new RealEnvironment();
      Networks networks = new Networks(environment, new DataPath("", List.of()), new TunnelOptions(),
          new KnownManagers(environment.random(), List.of(), _ -> { }), Optional.empty(), directory.path());
      try (var _ = networks.open(node.id())) {
        networks.erase();
        removed.add("this node's packet rules, interfaces and namespaces");
      }
    }
    return removed;
  }

  /** Removes all resources of a stopped node from this machine, including its state. */
  public static void eraseNode(StateDirectory directory) {
    new PluginMarker(directory.path()).cleanEngine(false);
    remove(directory);
    directory.erase();
  }

  /**
   * Removes what the failed first start of a node has created.
   *
   * @param before the directory's entries before that start
   */
  public static void undoFirstStart(StateDirectory directory, Set<Path> before) {
    boolean hadTasks = before.stream().anyMatch(ExecutorChoice.records(directory.path())::startsWith);
    if (!hadTasks) {
      new PluginMarker(directory.path()).cleanEngine(false);
      remove(directory);
    }
    directory.eraseExcept(before);
  }

  private static void removeProcesses(Path records, String description, List<String> removed) {
    if (ProcessExecutor.hasTasks(records)) {
      try {
        ProcessExecutor.open(records).removeAll();
        removed.add(description);
      } catch (IOException unread) {
        throw new UncheckedIOException(unread);
      }
    }
  }
}
