package io.swarmd.volumes;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.swarmd.api.csi.ControllerGetCapabilitiesResponse;
import io.swarmd.api.csi.ControllerPublishVolumeRequest;
import io.swarmd.api.csi.ControllerPublishVolumeResponse;
import io.swarmd.api.csi.ControllerServiceCapability;
import io.swarmd.api.csi.ControllerServiceCapability.RPC;
import io.swarmd.api.csi.ControllerUnpublishVolumeRequest;
import io.swarmd.api.csi.ControllerUnpublishVolumeResponse;
import io.swarmd.api.csi.CreateVolumeRequest;
import io.swarmd.api.csi.CreateVolumeResponse;
import io.swarmd.api.csi.DeleteVolumeRequest;
import io.swarmd.api.csi.DeleteVolumeResponse;
import io.swarmd.api.csi.Topology;
import io.swarmd.api.csi.Volume;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Scripted drivers that record their calls. */
final class ScriptedDriver implements DriverControllers {

  /** Like {@code CreateVolume data}, or {@code ControllerPublishVolume storage-of-data csi-n1}. */
  final List<String> calls = new ArrayList<>();
  final List<String> nodes = new ArrayList<>();
  final List<Message> requests = new ArrayList<>();
  /** Pending calls, with the responses they will get. */
  final Deque<Runnable> held = new ArrayDeque<>();
  /** The topology that new volumes get. */
  Optional<Map<String, String>> place = Optional.empty();
  private final Map<String, Deque<DriverAnswer>> failures = new HashMap<>();
  private String hanging = "";
  private ControllerGetCapabilitiesResponse capabilities = ControllerGetCapabilitiesResponse.newBuilder()
      .addCapabilities(capability(RPC.Type.CREATE_DELETE_VOLUME)).addCapabilities(capability(RPC.Type.PUBLISH_UNPUBLISH_VOLUME))
      .build();

  private static ControllerServiceCapability capability(RPC.Type type) {
    return ControllerServiceCapability.newBuilder().setRpc(RPC.newBuilder().setType(type)).build();
  }

  /** The next calls of the method fail, one after the other. */
  void fail(String method, Status... with) {
    for (Status status : with) {
      failures.computeIfAbsent(method, first -> new ArrayDeque<>()).add(
          DriverAnswer.newBuilder().setCode(status.getCode().value()).setMessage(status.getDescription()).build());
    }
  }

  /** Calls with this prefix are held from now on. */
  void hang(String beginning) {
    hanging = beginning;
  }

  void respondToNext() {
    held.remove().run();
  }

  void onlyCreates() {
    capabilities = ControllerGetCapabilitiesResponse.newBuilder().addCapabilities(capability(RPC.Type.CREATE_DELETE_VOLUME))
        .build();
  }

  List<String> takeCalls() {
    List<String> taken = List.copyOf(calls);
    calls.clear();
    return taken;
  }

  @Override
  public CompletableFuture<DriverAnswer> call(String nodeId, DriverCall call) {
    nodes.add(nodeId);
    Deque<DriverAnswer> failing = failures.getOrDefault(call.getMethod(), new ArrayDeque<>());
    Message answer = respond(call);
    DriverAnswer result =
        failing.isEmpty() ? DriverAnswer.newBuilder().setResponse(answer.toByteString()).build() : failing.remove();
    CompletableFuture<DriverAnswer> future = new CompletableFuture<>();
    if (!hanging.isEmpty() && (call.getDriver() + " " + calls.getLast()).startsWith(hanging)) {
      held.add(() -> future.complete(result));
    } else {
      future.complete(result);
    }
    return future;
  }

  private Message respond(DriverCall call) {
    try {
      return switch (call.getMethod()) {
        case "ControllerGetCapabilities" -> {
          calls.add("capabilities");
          yield capabilities;
        }
        case "CreateVolume" -> {
          CreateVolumeRequest request = recordCall(CreateVolumeRequest.parseFrom(call.getRequest()));
          calls.add("create " + request.getName());
          yield CreateVolumeResponse.newBuilder().setVolume(Volume.newBuilder().setVolumeId("storage-of-" + request.getName())
              .addAllAccessibleTopology(place.stream().map(each -> Topology.newBuilder().putAllSegments(each).build()).toList())
              .setCapacityBytes(request.getCapacityRange().getRequiredBytes())).build();
        }
        case "ControllerPublishVolume" -> {
          ControllerPublishVolumeRequest request = recordCall(ControllerPublishVolumeRequest.parseFrom(call.getRequest()));
          calls.add("attach " + request.getVolumeId() + " to " + request.getNodeId());
          yield ControllerPublishVolumeResponse.newBuilder().putPublishContext("device", "1").build();
        }
        case "ControllerUnpublishVolume" -> {
          ControllerUnpublishVolumeRequest request = recordCall(ControllerUnpublishVolumeRequest.parseFrom(call.getRequest()));
          calls.add("detach " + request.getVolumeId() + " from " + request.getNodeId());
          yield ControllerUnpublishVolumeResponse.getDefaultInstance();
        }
        case "DeleteVolume" -> {
          calls.add("delete " + recordCall(DeleteVolumeRequest.parseFrom(call.getRequest())).getVolumeId());
          yield DeleteVolumeResponse.getDefaultInstance();
        }
        default -> throw new AssertionError(call);
      };
    } catch (InvalidProtocolBufferException unreadable) {
      throw new AssertionError(unreadable);
    }
  }

  private <T extends Message> T recordCall(T request) {
    requests.add(request);
    return request;
  }
}
