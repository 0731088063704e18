package io.swarmd.model.placement;

import io.swarmd.api.Node;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A rule that a node must pass to run a task, whatever else runs there. {@link NodeRules} has the list.
 *
 * @param requirement the task's requirement, as the user wrote it; empty if the failure states it
 * @param failure the message for failing nodes; SwarmKit's text where it has the rule too
 * @param cause why a node fails, for rules with several causes, which are counted separately
 * @param detail what exactly a failing node lacks
 */
public record NodeRule(String requirement, String failure, Predicate<Node> passes, Function<Node, String> cause,
    Function<Node, String> detail) {

  static NodeRule of(String requirement, String failure, Predicate<Node> passes) {
    return new NodeRule(requirement, failure, passes, node -> "", node -> "");
  }

  /** A rule that nodes pass if there is no cause. */
  static NodeRule byCause(String requirement, String failure, Function<Node, String> cause) {
    return new NodeRule(requirement, failure, node -> cause.apply(node).isEmpty(), cause, cause);
  }

  NodeRule withDetail(Function<Node, String> missing) {
    return new NodeRule(requirement, failure, passes, cause, missing);
  }
}
