package io.swarmd.model.route;

import io.swarmd.api.EngineDescription;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.text.VisibleText;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The HAProxy of a machine, and how to get a usable one there (docs/reference/route-status.md, 3). Pure.
 *
 * @param version such as 2.6.12; empty if it is not installed or does not run
 * @param distribution ID and VERSION_ID of os-release, such as "ubuntu 22.04"; empty if unknown
 */
public record HaproxyInstallation(String version, String distribution) {

  public static final String VERSION_LABEL = "swarmd.haproxy.version";
  public static final String DISTRIBUTION_LABEL = "swarmd.distribution";

  private static final Pattern NUMBER = Pattern.compile("(\\d{1,4})(?:\\.(\\d{1,4}))?");
  private static final String APT = "run \"apt install haproxy\"";
  private static final String DNF = "run \"dnf install haproxy\"";
  private static final String OTHER_PACKAGES = "install a package from https://github.com/haproxy/wiki/wiki/Packages";

  /** Why the node cannot run a proxy, with the fix. */
  public static Optional<String> problemOf(Node node) {
    EngineDescription engine = node.getDescription().getEngine();
    // Release 0.4 reports only that the program exists.
    if (engine.containsLabels(RouteProxy.HAPROXY_LABEL) && !engine.containsLabels(VERSION_LABEL)) {
      return Optional.empty();
    }
    return new HaproxyInstallation(engine.getLabelsOrDefault(VERSION_LABEL, ""),
        engine.getLabelsOrDefault(DISTRIBUTION_LABEL, "")).problem("node " + NodeName.of(node));
  }

  /** False for a node that has not looked for HAProxy. One that has also reports its distribution. */
  public static boolean isKnownToLack(Node node) {
    return node.getDescription().getEngine().containsLabels(DISTRIBUTION_LABEL) && problemOf(node).isPresent();
  }

  public NodeDescription addTo(NodeDescription node) {
    EngineDescription.Builder engine = node.getEngine().toBuilder();
    if (!version.isEmpty()) {
      engine.putLabels(RouteProxy.HAPROXY_LABEL, "true").putLabels(VERSION_LABEL, version);
    }
    if (!distribution.isEmpty()) {
      engine.putLabels(DISTRIBUTION_LABEL, distribution);
    }
    return node.toBuilder().setEngine(engine).build();
  }

  public boolean isUsable() {
    return isAtLeast(version, 2, 6);
  }

  public Optional<String> problem(String machine) {
    return isUsable() ? Optional.empty() : Optional.of(shortfall(machine) + ": " + fix());
  }

  public String shortfall(String machine) {
    return "routes need HAProxy 2.6 or newer, and " + machine + " has "
        + (version.isEmpty() ? "none" : VisibleText.value(version));
  }

  public String fix() {
    String[] words = distribution.split(" ", 2);
    String release = words.length == 2 ? words[1] : "";
    return switch (words[0]) {
      case "ubuntu" -> isAtLeast(release, 23, 4) ? APT
          : "run \"add-apt-repository ppa:vbernat/haproxy-2.8 && apt install haproxy\"";
      // Testing and unstable have no number.
      case "debian" -> release.isEmpty() || isAtLeast(release, 12, 0) ? APT : "install a package from https://haproxy.debian.net";
      case "fedora" -> DNF;
      case "rhel", "rocky", "almalinux", "ol" -> enterpriseLinuxFix(release);
      default -> version.isEmpty() ? APT + " or \"dnf install haproxy\", or " + OTHER_PACKAGES : OTHER_PACKAGES;
    };
  }

  private String enterpriseLinuxFix(String release) {
    String command = version.isEmpty() ? DNF : "run \"dnf upgrade haproxy\"";
    if (isAtLeast(release, 9, 7)) {
      return command;
    }
    return isAtLeast(release, 9, 0) ? "update the system to 9.7 or later and " + command : OTHER_PACKAGES;
  }

  private static boolean isAtLeast(String text, int major, int minor) {
    Matcher number = NUMBER.matcher(text);
    if (!number.lookingAt()) {
      return false;
    }
    int first = Integer.parseInt(number.group(1));
    int second = number.group(2) == null ? 0 : Integer.parseInt(number.group(2));
    return first > major || (first == major && second >= minor);
  }
}
