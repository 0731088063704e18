package io.swarmd.network.proxy;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import io.swarmd.agent.system.OutdatedProcesses;
import io.swarmd.api.NodeDescription;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the proxies of this node that run replaced files, or the configuration of another release. Thread-safe. */
final class OutdatedProxies {

  private final OutdatedProcesses processes = new OutdatedProcesses(process -> process.name().equals("haproxy"));
  private final Map<String, Proxy> serving = new ConcurrentHashMap<>();

  private record Proxy(ProxyFiles files, Supplier<Boolean> hasOldSettings) {}

  /** Call this once the proxy runs, as its start writes the files. */
  void watch(String taskId, ProxyFiles files) {
    serving.put(taskId, new Proxy(files, Suppliers.memoize(files::areFromAnotherRelease)));
  }

  void forget(String taskId) {
    serving.remove(taskId);
  }

  /** Blocks. */
  NodeDescription addTo(NodeDescription node, Instant now) {
    if (serving.isEmpty()) {
      return node;
    }
    List<String> arguments = processes.find(now).stream().flatMap(process -> processes.arguments(process).stream()).toList();
    NodeDescription.Builder described = node.toBuilder();
    new TreeMap<>(serving).forEach((taskId, proxy) -> {
      if (proxy.hasOldSettings.get() || arguments.contains(proxy.files.settings().toString())) {
        described.getOutdatedBuilder().addProxyTaskIds(taskId);
      }
    });
    return described.build();
  }
}
