package io.swarmd.alerts;

import io.swarmd.api.Node;
import io.swarmd.api.v1.LossEffect.Code;
import io.swarmd.api.v1.NodeLoss;
import io.swarmd.model.node.NodeName;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Collects and describes the effects of one node's failure. */
final class LossEffects {

  private static final int MAX_NAMES = 100;
  private static final int MAX_NAMES_IN_TEXT = 4;
  private static final int HOURS_IN_TWO_DAYS = 48;

  private final Map<Code, SortedSet<String>> names = new EnumMap<>(Code.class);
  private Duration oldestBackup = Duration.ZERO;

  void addBackedUp(String volume, Duration age) {
    add(Code.DATA_WITH_BACKUP, volume);
    oldestBackup = Collections.max(List.of(oldestBackup, age));
  }

  void add(Code code, String... affected) {
    names.computeIfAbsent(code, _ -> new TreeSet<>()).addAll(List.of(affected));
  }

  NodeLoss of(Node node) {
    NodeLoss.Builder loss = NodeLoss.newBuilder().setNodeId(node.getId()).setNodeName(NodeName.of(node));
    names.forEach((code, all) -> loss.addEffectsBuilder().setCode(code).setCount(all.size())
        .addAllNames(all.stream().limit(MAX_NAMES).toList()).setText(text(code) + list(all))
        .setLasting(code != Code.INTERRUPTED && code != Code.IMAGE_NOT_COPIED_YET));
    return loss.build();
  }

  private static String roundedUp(Duration age) {
    if (age.toHours() >= HOURS_IN_TWO_DAYS) {
      return (age.toDays() + 1) + " days";
    }
    return age.toHours() == 0 ? "an hour" : (age.toHours() + 1) + " hours";
  }

  private static String list(SortedSet<String> all) {
    int more = all.size() - MAX_NAMES_IN_TEXT;
    return all.isEmpty() ? "" : all.stream().limit(MAX_NAMES_IN_TEXT)
        .collect(Collectors.joining(", ", ": ", more > 0 ? " and " + more + " more" : ""));
  }

  private String text(Code code) {
    return switch (code) {
      case ONLY_NODE -> "everything stops, as no other node is up";
      case QUORUM_LOST -> "quorum is lost, so no task moves and nothing can be changed";
      case ROUTES_DOWN -> "all routes fail, as it has the only proxy";
      case DATA_WITHOUT_BACKUP -> "data without a backup";
      case DATA_WITH_BACKUP -> "data to restore from a backup, at most " + roundedUp(oldestBackup) + " old";
      case NO_LEADER -> "down until the quorum returns";
      case NO_IMAGE -> "cannot restart, no other copy of the image";
      case NO_DATA -> "cannot restart without the data";
      case NO_ROOM -> "cannot restart, no room on other nodes";
      case NO_SUITABLE_NODE -> "cannot restart, no other suitable node";
      case NOT_RESTARTED -> "not configured to restart elsewhere";
      case FEWER_REPLICAS -> "left with fewer replicas";
      case INTERRUPTED -> "down until restarted elsewhere";
      case IMAGE_NOT_COPIED_YET -> "cannot restart yet, the image is still being copied";
      case UNKNOWN, UNRECOGNIZED -> throw new IllegalArgumentException(code.name());
    };
  }
}
