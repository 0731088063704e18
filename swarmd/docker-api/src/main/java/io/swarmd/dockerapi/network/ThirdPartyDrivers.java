package io.swarmd.dockerapi.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.model.network.NetworkDrivers;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** Checks the third-party driver of a new network at this node's Engine. */
record ThirdPartyDrivers(Managers managers, LocalEngine engine) {

  private static final JsonMapper JSON = new JsonMapper();
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final int MAX_POLLS = 100;

  /** Docker makes each network of a global driver a swarm network. This Engine would create it on one node only. */
  void rejectGlobalScope(String driver) {
    JsonNode probe = JSON.valueToTree(NetworkDrivers.scopeProbe(driver));
    if (engine.ask("POST", "/networks/create", Optional.of(probe)).orElse(null) instanceof Reply.Json(int status, JsonNode _)
        && NetworkDrivers.scopeByProbe(status).equals(Optional.of(NetworkDrivers.Scope.GLOBAL))) {
      throw Failure.invalid(NetworkDrivers.globalScopeError(driver));
    }
  }

  /** Rejects a driver that no node has, with the Engine's error. */
  void requireInSwarm(String driver) {
    if (isEnabledHere(driver)) {
      awaitReport(driver);
      return;
    }
    Set<String> reported = reportedDrivers();
    if (!reported.contains(driver)) {
      throw new Failure(404, "plugin \"" + driver + "\" not found" + NetworkDrivers.alternatives(reported));
    }
  }

  /** Waits until the managers know a plugin that was enabled here a moment ago. After a timeout, they reject the network. */
  private void awaitReport(String driver) {
    for (int poll = 0; poll < MAX_POLLS && !reportedDrivers().contains(driver); poll++) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  private boolean isEnabledHere(String driver) {
    return engine.show("/plugins?filters=" + URLEncoder.encode("{\"capability\":[\"networkdriver\"]}", StandardCharsets.UTF_8))
        .stream().flatMap(JsonNode::valueStream)
        .anyMatch(plugin -> plugin.path("Enabled").asBoolean() && plugin.path("Name").asText().equals(driver));
  }

  private Set<String> reportedDrivers() {
    return NetworkDrivers.reportedBy(managers.control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList()).keySet();
  }
}
