package io.swarmd.network;

import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.network.rules.Chain;
import io.swarmd.network.rules.RuleTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keeps a task from opening connections to anything but its networks. Its clients still reach it. Pure. */
final class IsolationRules {

  private IsolationRules() {}

  /** They apply after a virtual IP is translated, and disappear with the task's namespace. */
  static RuleTable of(Task task) {
    List<String> rules = new ArrayList<>(List.of("oifname lo accept"));
    for (NetworkAttachment attachment : RequiredNetworks.overlays(task)) {
      NetworkTraits.subnets(attachment.getNetwork())
          .forEach(subnet -> rules.add((subnet.isIpv4() ? "ip" : "ip6") + " daddr " + subnet + " accept"));
    }
    rules.addAll(List.of("meta l4proto tcp ct state new reject with tcp reset", "ct state new reject"));
    return new RuleTable("inet", "swarmd_isolation", Map.of(),
        Map.of("output", new Chain(Optional.of("type filter hook output priority 0"), rules)));
  }
}
