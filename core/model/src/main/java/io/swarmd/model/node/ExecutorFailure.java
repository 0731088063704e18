package io.swarmd.model.node;

import io.swarmd.api.NodeDescription;
import io.swarmd.model.text.VisibleText;
import java.util.Objects;
import java.util.Optional;

/** Why a node cannot run tasks, such as a hung Engine. The node reports it just before it closes its session. */
public final class ExecutorFailure {

  public static final String LABEL = "swarmd.executor-failure";
  private static final int MAX_LENGTH = 300;

  private ExecutorFailure() {}

  public static Optional<String> of(NodeDescription node) {
    return Optional.ofNullable(node.getEngine().getLabelsMap().get(LABEL)).map(VisibleText::value);
  }

  public static NodeDescription addTo(NodeDescription node, Throwable failure) {
    String reason = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    NodeDescription.Builder failed = node.toBuilder();
    failed.getEngineBuilder().putLabels(LABEL, reason.substring(0, Math.min(reason.length(), MAX_LENGTH)));
    return failed.build();
  }
}
