package io.swarmd.model.release;

import io.swarmd.api.JoinRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.text.VisibleText;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A release of swarmd. Releases are numbered from 1, and a node may report a later one than this program knows. Users know
 * release N as version 0.N.
 */
public record Release(int number) implements Comparable<Release> {

  /**
   * The one list of releases, the oldest first. Tests open the data of each; CONTRIBUTING.md says how to add one. Scripts
   * read the quoted hashes of this file, so it must contain no others.
   */
  private static final List<String> COMMITS = List.of(
      "ffbda47",
      "9dca11c",
      "f56c90f0",
      "bcf103ee",
      "8ae498d2b",
      "066152e05",
      "42a4a82f1");

  /** This program. */
  public static final Release CURRENT = new Release(COMMITS.size() + 1);

  /** The only release from which a rolling upgrade leads to this program. */
  public static final Release PREVIOUS = new Release(COMMITS.size());

  /** The last release that can be mixed with all earlier ones. */
  private static final Release BRIDGE = new Release(7);

  /** The releases before this program, the oldest first. */
  public static List<Release> released() {
    return IntStream.rangeClosed(1, COMMITS.size()).mapToObj(Release::new).toList();
  }

  /** Empty for a stock Docker Engine, and for a node that has not connected yet. */
  public static Optional<Release> of(NodeDescription node) {
    if (!node.getCanManage()) {
      return Optional.empty();
    }
    return Optional.of(reported(node.getRelease()));
  }

  public static Release of(JoinRequest request) {
    return reported(request.getRelease());
  }

  /** The first three releases report no number. */
  private static Release reported(int number) {
    return new Release(Math.max(number, 1));
  }

  /** Whether the node runs a swarmd that is older than this program's release. */
  public static boolean isOutdated(Node node) {
    return of(node.getDescription()).filter(its -> its.isBefore(CURRENT)).isPresent();
  }

  /** Whether the node runs a swarmd that is more than one release behind. It keeps its tasks, but gets no new work. */
  public static boolean isTooOld(Node node) {
    return of(node.getDescription()).filter(its -> its.isBefore(PREVIOUS)).isPresent();
  }

  /** Whether the node runs a swarmd, and one that is not {@link #isTooOld too old}. */
  public static boolean isSupported(Node node) {
    return node.getDescription().getCanManage() && !isTooOld(node);
  }

  /** Whether the node runs a swarmd, and one that is not {@link #isOutdated outdated}. */
  public static boolean isCurrent(Node node) {
    return node.getDescription().getCanManage() && !isOutdated(node);
  }

  /** Why no rolling upgrade leads from this release to this program, and what to do. Empty if one does. */
  public Optional<String> largerStepAdvice() {
    return largerStepAdvice(CURRENT);
  }

  /** The same for any target. */
  public Optional<String> largerStepAdvice(Release target) {
    Release next = isBefore(BRIDGE) ? BRIDGE : new Release(number + 1);
    if (!next.isBefore(target)) {
      return Optional.empty();
    }
    return Optional.of("a rolling upgrade cannot go from " + this + " to " + target + ": upgrade to " + next
        + " first, or stop swarmd on all nodes, install " + target + " and reboot them");
  }

  /** The version of the node's swarmd, which starts with that of its release. Empty for other nodes. */
  public static String versionOf(NodeDescription node) {
    if (!node.getCanManage()) {
      return "";
    }
    if (node.getRelease() == 0) {
      return "before 0.4";
    }
    // Builds of 0.4 report 0.1.DATE.TIME.
    String release = new Release(node.getRelease()).toString();
    return node.getVersion().startsWith(release + ".") ? node.getVersion() : release;
  }

  /** Such as "m2 (0.7)", for messages. */
  public static String nameWithVersion(Node node) {
    return NodeName.of(node) + " (" + VisibleText.value(versionOf(node.getDescription())) + ")";
  }

  /** The commit of one of {@link #released}. */
  public String commit() {
    return COMMITS.get(number - 1);
  }

  public boolean isBefore(Release other) {
    return number < other.number;
  }

  @Override
  public int compareTo(Release other) {
    return Integer.compare(number, other.number);
  }

  /** The version, such as 0.4. */
  @Override
  public String toString() {
    return "0." + number;
  }
}
