package io.swarmd.faults.volume;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.swarmd.api.csi.ControllerPublishVolumeRequest;
import io.swarmd.api.csi.ControllerUnpublishVolumeRequest;
import io.swarmd.api.csi.NodeStageVolumeRequest;
import io.swarmd.api.csi.NodeUnstageVolumeRequest;
import io.swarmd.api.csi.VolumeCapability.AccessMode.Mode;
import io.swarmd.csi.folders.FolderStore.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Follows the calls to CSI plugins, and finds those that endanger a volume. Not thread-safe. */
final class DriverCalls {

  private record Placement(String volume, String node) implements Comparable<Placement> {

    @Override
    public int compareTo(Placement other) {
      return toString().compareTo(other.toString());
    }

    @Override
    public String toString() {
      return volume + " on " + node;
    }
  }

  private final Set<Placement> attached = new TreeSet<>();
  private final Set<Placement> staged = new TreeSet<>();
  private final List<String> violations = new ArrayList<>();

  static DriverCalls of(List<Call> calls) {
    DriverCalls followed = new DriverCalls();
    calls.forEach(followed::follow);
    return followed;
  }

  /** Attaching to a second node is a violation even if the driver rejected it: another driver might not. */
  private void follow(Call call) {
    switch (call.method()) {
      case "ControllerPublishVolume" -> {
        ControllerPublishVolumeRequest request = request(call, ControllerPublishVolumeRequest.class);
        Placement place = new Placement(request.getVolumeId(), request.getNodeId());
        boolean single = request.getVolumeCapability().getAccessMode().getMode() == Mode.SINGLE_NODE_WRITER;
        if (single) {
          attached.stream().filter(other -> other.volume().equals(place.volume()) && !other.equals(place))
              .forEach(other -> violations.add(place + " was to be attached while it was on " + other.node()));
        }
        if (call.succeeded()) {
          attached.add(place);
        }
      }
      case "ControllerUnpublishVolume" -> {
        ControllerUnpublishVolumeRequest request = request(call, ControllerUnpublishVolumeRequest.class);
        Placement place = new Placement(request.getVolumeId(), request.getNodeId());
        if (staged.contains(place)) {
          violations.add(place + " was to be detached while it was mounted");
        }
        if (call.succeeded()) {
          attached.remove(place);
        }
      }
      case "NodeStageVolume" -> {
        if (call.succeeded()) {
          staged.add(new Placement(request(call, NodeStageVolumeRequest.class).getVolumeId(), call.node()));
        }
      }
      case "NodeUnstageVolume" -> {
        if (call.succeeded()) {
          staged.remove(new Placement(request(call, NodeUnstageVolumeRequest.class).getVolumeId(), call.node()));
        }
      }
      default -> { /* endangers nothing */ }
    }
  }

  private static <M extends Message> M request(Call call, Class<M> type) {
    try {
      return TextFormat.parse(call.request(), type);
    } catch (TextFormat.ParseException damaged) {
      throw new IllegalArgumentException(call.toString(), damaged);
    }
  }

  List<String> violations() {
    return List.copyOf(violations);
  }

  /** The volumes that are still attached or mounted, each with its node. */
  List<String> inUse() {
    Set<Placement> all = new TreeSet<>(attached);
    all.addAll(staged);
    return all.stream().map(Placement::toString).toList();
  }
}
