package io.swarmd.swarmctl.status;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.ListStatusesRequest;
import io.swarmd.api.v1.LossEffect;
import io.swarmd.api.v1.LossForecast;
import io.swarmd.api.v1.NodeLoss;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmctl.command.Invocation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Prints what the failure of a node would cost. */
public final class LossReport {

  private static final int MAX_NODES = 5;

  private LossReport() {}

  public static void printForSwarm(Invocation in) {
    lines(query(in, ""), _ -> true).forEach(in.err()::println);
  }

  /** Omits what the swarm would recover from. */
  public static void printForStack(Invocation in, String stack) {
    lines(query(in, stack).toBuilder().clearNote().build(), LossEffect::getLasting).forEach(in.err()::println);
  }

  private static LossForecast query(Invocation in, String stack) {
    in.out().flush();
    try {
      return ManagerStatuses.list(in, ListStatusesRequest.newBuilder().setStack(stack).setProblemsOnly(true)
          .setWithForecast(true)).getForecast();
    } catch (StatusRuntimeException unavailable) {
      // The command itself has succeeded.
      return LossForecast.getDefaultInstance();
    }
  }

  static List<String> lines(LossForecast forecast, Predicate<LossEffect> shown) {
    List<NodeLoss> nodes = forecast.getNodesList().stream().filter(node -> node.getEffectsList().stream().anyMatch(shown))
        .toList();
    List<String> lines = new ArrayList<>();
    nodes.stream().limit(MAX_NODES).forEach(node -> {
      lines.add("If " + VisibleText.value(node.getNodeName()) + " fails:");
      node.getEffectsList().stream().filter(shown).forEach(effect -> lines.add("  " + VisibleText.value(effect.getText())));
    });
    if (nodes.size() > MAX_NODES) {
      lines.add("For " + (nodes.size() - MAX_NODES) + " more, see: swarmctl status --format json");
    }
    if (!forecast.getNote().isEmpty()) {
      lines.add("Node failures: " + forecast.getNote());
    }
    return lines;
  }
}
