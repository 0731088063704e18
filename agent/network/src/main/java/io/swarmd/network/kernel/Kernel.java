package io.swarmd.network.kernel;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/**
 * The network namespaces of this machine. Calls take milliseconds and are thread-safe. Kernel errors are thrown as {@link
 * KernelException}.
 */
public interface Kernel {

  /** Tests what this machine supports, in a temporary namespace. */
  KernelCapabilities capabilities();

  /** Returns the namespace of this process: the node's own network. All callers share it, and closing it has no effect. */
  NetworkNamespace own();

  /**
   * Opens the namespace with this name in /run/netns, or creates it. It exists until {@link #delete}.
   *
   * @param settings see {@link NetworkNamespace#setIfSupported}; setting them here takes half the time
   */
  NetworkNamespace create(String name, Map<String, String> settings);

  default NetworkNamespace create(String name) {
    return create(name, Map.of());
  }

  /** Creates a namespace without a name. It disappears when it is closed or this process ends, unless it gets a name. */
  NetworkNamespace createAnonymous(Map<String, String> settings);

  /**
   * Names a nameless namespace, as if {@link #create} had created it.
   *
   * @throws KernelException when the name is in use
   */
  void name(NetworkNamespace nameless, String name);

  /** Opens a namespace that another program created, such as a container's. */
  NetworkNamespace open(Path file);

  /** Returns the names in /run/netns with this prefix. */
  Set<String> names(String prefix);

  /** Deletes a namespace and everything in it. A missing one is ignored. */
  void delete(String name);
}
