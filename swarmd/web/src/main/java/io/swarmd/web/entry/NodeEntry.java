package io.swarmd.web.entry;

import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Resources;
import io.swarmd.model.container.NodeDevices;
import io.swarmd.model.container.TaskGpus;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.release.Release;

/** A node as JSON. */
public final class NodeEntry {

  private NodeEntry() {}

  /**
   * @param nanoCpus sum that tasks on the node have reserved
   * @param memoryBytes sum that tasks on the node have reserved
   */
  public static String of(Node node, long nanoCpus, long memoryBytes) {
    NodeDescription description = node.getDescription();
    Resources all = description.getResources();
    return new Entry().text("name", name(node))
        .text("host", description.getHostname())
        .word("role", node.getRole())
        .word("state", node.getStatus().getState())
        .word("availability", node.getSpec().getAvailability())
        .text("message", node.getStatus().getMessage())
        .text("address", node.getStatus().getAddr())
        .text("os", description.getPlatform().getOs())
        .text("architecture", description.getPlatform().getArchitecture())
        .text("engine", description.getEngine().getEngineVersion())
        .text("version", Release.versionOf(description))
        .number("release", Release.of(description).map(Release::number).orElse(0))
        .number("cpus", all.getNanoCpus())
        .number("memory", all.getMemoryBytes())
        .number("reservedCpus", nanoCpus)
        .number("reservedMemory", memoryBytes)
        .text("diskFree", description.getEngine().getLabelsOrDefault(DiskLabels.FREE, ""))
        .text("diskFull", DiskLabels.full(description).orElse(""))
        .texts("gpus", TaskGpus.ids(all.getGenericList()))
        .texts("devices", NodeDevices.of(description).summary())
        .time("downSince", node.getStatus().getDownSince())
        .time("made", node.getMeta().getCreatedAt())
        .pairs("labels", node.getSpec().getAnnotations().getLabelsMap())
        .toString();
  }

  /** Returns the host name that users know. */
  public static String name(Node node) {
    String given = node.getSpec().getAnnotations().getName();
    String host = node.getDescription().getHostname();
    return !given.isEmpty() ? given : !host.isEmpty() ? host : node.getId();
  }
}
