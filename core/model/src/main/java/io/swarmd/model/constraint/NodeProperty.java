package io.swarmd.model.constraint;

import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.node.NodeLabel;
import io.swarmd.model.platform.PlatformMatch;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** The node property that a constraint's key names; a key that names none matches no node, whatever the operator. */
sealed interface NodeProperty {

  /** The keys other than those of labels. */
  List<String> PROPERTIES =
      List.of("node.id", "node.hostname", "node.ip", "node.role", "node.platform.os", "node.platform.arch");

  boolean satisfies(Constraint constraint, Node node);

  /** A property compared as text, ignoring case; empty when the node does not report it. */
  record Text(Function<Node, String> property) implements NodeProperty {
    @Override
    public boolean satisfies(Constraint constraint, Node node) {
      return property.apply(node).equalsIgnoreCase(constraint.value()) == constraint.equal();
    }
  }

  /** The machine's architecture, by its name in {@code uname} or in images. */
  record Architecture() implements NodeProperty {
    @Override
    public boolean satisfies(Constraint constraint, Node node) {
      return name(node.getDescription().getPlatform().getArchitecture()).equals(name(constraint.value()))
          == constraint.equal();
    }

    private static String name(String architecture) {
      return PlatformMatch.normalisedArchitecture(architecture.toLowerCase(Locale.ROOT));
    }
  }

  /** The node's address, compared with an address or subnet. */
  record Address() implements NodeProperty {
    @Override
    public boolean satisfies(Constraint constraint, Node node) {
      Optional<IpAddress> actual = IpAddress.parse(node.getStatus().getAddr());
      Optional<IpAddress> wanted = IpAddress.parse(constraint.value());
      if (wanted.isPresent()) {
        return actual.equals(wanted) == constraint.equal();
      }
      return Subnet.parse(constraint.value())
          .map(block -> actual.map(block::contains).orElse(false) == constraint.equal())
          .orElse(false);
    }
  }

  /** A Docker Engine on a manager's machine counts both as that manager and as the worker that it is. */
  record Role() implements NodeProperty {
    @Override
    public boolean satisfies(Constraint constraint, Node node) {
      Text role = new Text(itself -> itself.getRole() == NodeRole.MANAGER ? "manager" : "worker");
      return role.satisfies(constraint, node)
          || node.getManagerBeside() && role.satisfies(constraint, node.toBuilder().setRole(NodeRole.MANAGER).build());
    }
  }

  /** The property for a key; keys ignore case, except for a label's own name. */
  static Optional<NodeProperty> of(String key) {
    return switch (key.toLowerCase(Locale.ROOT)) {
      case "node.id" -> text(Node::getId);
      case "node.hostname" -> text(node -> node.getDescription().getHostname());
      case "node.ip" -> Optional.of(new Address());
      case "node.role" -> Optional.of(new Role());
      case "node.platform.os" -> text(node -> node.getDescription().getPlatform().getOs());
      case "node.platform.arch" -> Optional.of(new Architecture());
      default -> NodeLabel.named(key).flatMap(label -> text(label::valueOn));
    };
  }

  private static Optional<NodeProperty> text(Function<Node, String> property) {
    return Optional.of(new Text(property));
  }
}
