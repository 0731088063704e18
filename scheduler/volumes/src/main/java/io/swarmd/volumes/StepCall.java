package io.swarmd.volumes;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.swarmd.api.Secret;
import io.swarmd.api.Topology;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeInfo;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumeSecret;
import io.swarmd.api.VolumeSpec;
import io.swarmd.api.csi.CapacityRange;
import io.swarmd.api.csi.ControllerGrpc;
import io.swarmd.api.csi.ControllerPublishVolumeRequest;
import io.swarmd.api.csi.ControllerUnpublishVolumeRequest;
import io.swarmd.api.csi.CreateVolumeRequest;
import io.swarmd.api.csi.DeleteVolumeRequest;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.csi.ControllerCalls;
import io.swarmd.csi.CsiConversions;
import io.swarmd.csi.DriverCapabilities.Controller;
import io.swarmd.model.volume.VolumeStates;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The CSI request for a step. Every call may be retried, because plugins identify a volume by its name.
 *
 * @param result parses the response; throws the plugin's failure
 */
record StepCall(DriverCall call, Function<DriverAnswer, StepResult> result) {

  /** The result of a step that needs no call, because the plugin has nothing to do for it. */
  static Optional<StepResult> withoutCall(VolumeStep step, Volume volume, Controller controller) {
    return switch (step) {
      case VolumeStep.Create create -> controller.creates() ? Optional.empty()
          : Optional.of(new StepResult.Created(VolumeInfo.newBuilder().setVolumeId(Table.VOLUME.objectName(volume)).build()));
      case VolumeStep.Attach(String nodeId) ->
          controller.attaches() ? Optional.empty() : Optional.of(new StepResult.Attached(nodeId, Map.of()));
      case VolumeStep.Detach(String nodeId) ->
          controller.attaches() ? Optional.empty() : Optional.of(new StepResult.Detached(nodeId));
      case VolumeStep.Delete delete -> controller.creates() ? Optional.empty() : Optional.of(new StepResult.Deleted());
    };
  }

  /** @throws io.grpc.StatusRuntimeException if something that the plugin needs is missing */
  static StepCall of(VolumeStep step, Volume volume, StoreView view) {
    Map<String, String> secrets = secrets(volume, view);
    VolumeSpec spec = volume.getSpec();
    String id = volume.getVolumeInfo().getVolumeId();
    return switch (step) {
      case VolumeStep.Create create -> call(volume, ControllerGrpc.getCreateVolumeMethod(), createRequest(spec, secrets),
          answer -> new StepResult.Created(info(answer.getVolume(), spec)));
      case VolumeStep.Attach(String nodeId) -> call(volume, ControllerGrpc.getControllerPublishVolumeMethod(),
          ControllerPublishVolumeRequest.newBuilder().setVolumeId(id).setNodeId(nodeName(nodeId, volume))
              .setVolumeCapability(CsiConversions.capability(spec.getAccessMode())).putAllSecrets(secrets)
              .putAllVolumeContext(volume.getVolumeInfo().getVolumeContextMap()).build(),
          answer -> new StepResult.Attached(nodeId, answer.getPublishContextMap()));
      case VolumeStep.Detach(String nodeId) -> call(volume, ControllerGrpc.getControllerUnpublishVolumeMethod(),
          ControllerUnpublishVolumeRequest.newBuilder().setVolumeId(id).setNodeId(nodeName(nodeId, volume))
              .putAllSecrets(secrets).build(),
          answer -> new StepResult.Detached(nodeId));
      case VolumeStep.Delete delete -> call(volume, ControllerGrpc.getDeleteVolumeMethod(),
          DeleteVolumeRequest.newBuilder().setVolumeId(id).putAllSecrets(secrets).build(), answer -> new StepResult.Deleted());
    };
  }

  private static <Q extends Message, A> StepCall call(
      Volume volume, MethodDescriptor<Q, A> method, Q request, Function<A, StepResult> result) {
    return new StepCall(ControllerCalls.call(volume.getSpec().getDriver().getName(), method, request),
        answer -> result.apply(ControllerCalls.decodeResponse(method, answer)));
  }

  private static Map<String, String> secrets(Volume volume, StoreView view) {
    Map<String, String> secrets = new HashMap<>();
    for (VolumeSecret named : volume.getSpec().getSecretsList()) {
      Secret secret = view.get(Table.SECRET, named.getSecret()).orElseThrow(() -> Status.FAILED_PRECONDITION
          .withDescription("its secret " + named.getSecret() + " does not exist").asRuntimeException());
      secrets.put(named.getKey(), secret.getSpec().getData().toStringUtf8());
    }
    return secrets;
  }

  /** Never empty: that would mean all nodes. */
  private static String nodeName(String nodeId, Volume volume) {
    return VolumeStates.on(nodeId, volume).map(VolumePublishStatus::getCsiNodeId).filter(name -> !name.isEmpty())
        .orElseThrow(() -> Status.FAILED_PRECONDITION
            .withDescription("CSI node ID not found for given Swarm node ID " + nodeId).asRuntimeException());
  }

  private static CreateVolumeRequest createRequest(VolumeSpec spec, Map<String, String> secrets) {
    CreateVolumeRequest.Builder request = CreateVolumeRequest.newBuilder().setName(spec.getAnnotations().getName())
        .addVolumeCapabilities(CsiConversions.capability(spec.getAccessMode()))
        .putAllParameters(spec.getDriver().getOptionsMap()).putAllSecrets(secrets);
    if (spec.hasCapacityRange()) {
      request.setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(spec.getCapacityRange().getRequiredBytes())
          .setLimitBytes(spec.getCapacityRange().getLimitBytes()));
    }
    if (spec.hasAccessibilityRequirements()) {
      request.setAccessibilityRequirements(CsiConversions.requirement(spec.getAccessibilityRequirements()));
    }
    return request.build();
  }

  private static VolumeInfo info(io.swarmd.api.csi.Volume created, VolumeSpec spec) {
    if (created.getVolumeId().isEmpty()) {
      throw Status.INTERNAL.withDescription("the driver created a volume without an id").asRuntimeException();
    }
    List<Topology> required = spec.getAccessibilityRequirements().getRequisiteList();
    List<Topology> topologies = created.getAccessibleTopologyList().stream().map(CsiConversions::fromDriver).toList();
    if (!required.isEmpty() && !topologies.isEmpty()
        && topologies.stream().noneMatch(place -> required.stream().anyMatch(wanted -> overlap(place, wanted)))) {
      throw Status.FAILED_PRECONDITION.withDescription("the driver created the volume " + created.getVolumeId() + " in "
          + new TreeMap<>(topologies.getFirst().getSegmentsMap()) + ", outside the required topology: delete it there")
          .asRuntimeException();
    }
    return VolumeInfo.newBuilder().setVolumeId(created.getVolumeId()).setCapacityBytes(created.getCapacityBytes())
        .putAllVolumeContext(created.getVolumeContextMap()).addAllAccessibleTopology(topologies).build();
  }

  /** Whether no segment has different values. */
  private static boolean overlap(Topology one, Topology other) {
    return one.getSegmentsMap().entrySet().stream()
        .allMatch(segment -> other.getSegmentsOrDefault(segment.getKey(), segment.getValue()).equals(segment.getValue()));
  }
}
