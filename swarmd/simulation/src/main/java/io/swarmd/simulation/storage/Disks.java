package io.swarmd.simulation.storage;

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
import io.swarmd.api.csi.Volume;
import io.swarmd.api.csi.VolumeCapability.AccessMode.Mode;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.csi.ControllerCalls;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.simulation.observe.Observer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Simulates the disks of a data center, which any machine can attach. All machines have the same CSI plugin. Like a real one, it
 * runs one operation per disk at a time and rejects others meanwhile. It reports calls that must never be made.
 */
public final class Disks {

  /** The name of the driver. */
  public static final String DRIVER = "disks";

  /** How long agents wait for their drivers. */
  private static final Duration DRIVER_TIMEOUT = Duration.ofMinutes(2);

  private static final class Disk {
    private Mode mode = Mode.UNKNOWN;
    private final Set<String> attached = new TreeSet<>();
  }

  private final Environment environment;
  private final EventLoop loop;
  private final Observer observer;
  private final Predicate<String> isMember;
  /** By name, which is also the id. */
  private final Map<String, Disk> disks = new TreeMap<>();
  private final Set<String> busy = new HashSet<>();
  private final Map<String, MachineDisks> machines = new TreeMap<>();
  private StorageBehavior behavior = StorageBehavior.GOOD;

  /** @param isMember whether a node is in the swarm: a removed one may keep running, but loses its disks */
  public Disks(Environment environment, Observer observer, Predicate<String> isMember) {
    this.environment = environment;
    this.loop = environment.newLoop("disks");
    this.observer = observer;
    this.isMember = isMember;
  }

  public void behavior(StorageBehavior now) {
    behavior = now;
  }

  /** The driver on a machine. */
  public MachineDisks on(String nodeId) {
    return machines.computeIfAbsent(nodeId, id -> new MachineDisks(this, id, observer));
  }

  /** Which disks are attached to which machines; detached disks are omitted. */
  public Map<String, Set<String>> attached() {
    Map<String, Set<String>> attached = new TreeMap<>();
    disks.forEach((id, disk) -> {
      if (!disk.attached.isEmpty()) {
        attached.put(id, new TreeSet<>(disk.attached));
      }
    });
    return attached;
  }

  /** The names of all disks. */
  public Set<String> names() {
    return new TreeSet<>(disks.keySet());
  }

  boolean isMember(String nodeId) {
    return isMember.test(nodeId);
  }

  boolean isAttached(String diskId, String nodeId) {
    return disks.containsKey(diskId) && disks.get(diskId).attached.contains(nodeId);
  }

  /**
   * Runs an operation after a delay, or fails.
   *
   * @param key only one operation per key runs at a time
   */
  <T> CompletableFuture<T> runOperation(String key, Supplier<T> effect) {
    if (!busy.add(key)) {
      return CompletableFuture.failedFuture(Status.ABORTED.withDescription("an operation is pending").asRuntimeException());
    }
    CompletableFuture<T> answer = new CompletableFuture<>();
    loop.schedule(DRIVER_TIMEOUT, () -> answer.completeExceptionally(
        Status.DEADLINE_EXCEEDED.withDescription("the storage does not answer in time").asRuntimeException()));
    Duration longest = chance(behavior.late()) ? behavior.lateness() : behavior.delay();
    loop.schedule(Duration.ofNanos(environment.random().nextLong(1 + longest.toNanos())), () -> {
      busy.remove(key);
      if (chance(behavior.fail())) {
        answer.completeExceptionally(Status.UNAVAILABLE.withDescription("the storage does not answer").asRuntimeException());
        return;
      }
      try {
        T result = effect.get();
        if (!chance(behavior.loseResponse())) {
          answer.complete(result);
        }
      } catch (RuntimeException refusal) {
        answer.completeExceptionally(refusal);
      }
    });
    return answer;
  }

  private boolean chance(double probability) {
    return probability > 0 && environment.random().nextDouble() < probability;
  }

  /** Calls the driver's controller. Failures are returned in the response. */
  CompletableFuture<DriverAnswer> call(DriverCall call) {
    try {
      return dispatch(call).thenApply(answer -> DriverAnswer.newBuilder().setResponse(answer.toByteString()).build())
          .exceptionally(ControllerCalls::failed);
    } catch (InvalidProtocolBufferException unreadable) {
      throw new IllegalArgumentException(unreadable);
    }
  }

  private CompletableFuture<? extends Message> dispatch(DriverCall call) throws InvalidProtocolBufferException {
    return switch (call.getMethod()) {
      case "ControllerGetCapabilities" -> CompletableFuture.completedFuture(ControllerGetCapabilitiesResponse.newBuilder()
          .addCapabilities(capability(RPC.Type.CREATE_DELETE_VOLUME))
          .addCapabilities(capability(RPC.Type.PUBLISH_UNPUBLISH_VOLUME)).build());
      case "CreateVolume" -> {
        CreateVolumeRequest request = CreateVolumeRequest.parseFrom(call.getRequest());
        yield runOperation(request.getName(), () -> create(request));
      }
      case "DeleteVolume" -> {
        DeleteVolumeRequest request = DeleteVolumeRequest.parseFrom(call.getRequest());
        yield runOperation(request.getVolumeId(), () -> delete(request));
      }
      case "ControllerPublishVolume" -> {
        ControllerPublishVolumeRequest request = ControllerPublishVolumeRequest.parseFrom(call.getRequest());
        yield runOperation(request.getVolumeId(), () -> attach(request));
      }
      case "ControllerUnpublishVolume" -> {
        ControllerUnpublishVolumeRequest request = ControllerUnpublishVolumeRequest.parseFrom(call.getRequest());
        yield runOperation(request.getVolumeId(), () -> detach(request));
      }
      default -> throw new IllegalArgumentException(call.getMethod());
    };
  }

  private static ControllerServiceCapability capability(RPC.Type type) {
    return ControllerServiceCapability.newBuilder().setRpc(RPC.newBuilder().setType(type)).build();
  }

  private CreateVolumeResponse create(CreateVolumeRequest request) {
    disks.computeIfAbsent(request.getName(), name -> new Disk()).mode =
        request.getVolumeCapabilities(0).getAccessMode().getMode();
    return CreateVolumeResponse.newBuilder().setVolume(Volume.newBuilder().setVolumeId(request.getName())).build();
  }

  private DeleteVolumeResponse delete(DeleteVolumeRequest request) {
    Disk disk = disks.remove(request.getVolumeId());
    if (disk != null && !disk.attached.isEmpty()) {
      observer.violation("disk " + request.getVolumeId() + " is deleted while it is attached to " + disk.attached);
    }
    return DeleteVolumeResponse.getDefaultInstance();
  }

  private ControllerPublishVolumeResponse attach(ControllerPublishVolumeRequest request) {
    Disk disk = disks.get(request.getVolumeId());
    if (disk == null) {
      throw Status.NOT_FOUND.withDescription("there is no disk " + request.getVolumeId()).asRuntimeException();
    }
    disk.attached.add(request.getNodeId());
    if (disk.mode == Mode.SINGLE_NODE_WRITER && disk.attached.size() > 1) {
      observer.violation("disk " + request.getVolumeId() + " for one machine is attached to " + disk.attached);
    }
    return ControllerPublishVolumeResponse.newBuilder().putPublishContext("slot", request.getNodeId()).build();
  }

  private ControllerUnpublishVolumeResponse detach(ControllerUnpublishVolumeRequest request) {
    String node = request.getNodeId();
    if (node.isEmpty()) {
      observer.violation("disk " + request.getVolumeId() + " is to be detached from all machines");
    }
    if (on(node).isMounted(request.getVolumeId()) && isMember.test(node)) {
      observer.violation("disk " + request.getVolumeId() + " is detached from " + node + ", where it is mounted");
    }
    if (disks.containsKey(request.getVolumeId())) {
      disks.get(request.getVolumeId()).attached.remove(node);
    }
    return ControllerUnpublishVolumeResponse.getDefaultInstance();
  }
}
