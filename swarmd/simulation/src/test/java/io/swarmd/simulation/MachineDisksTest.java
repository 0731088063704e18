package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.swarmd.api.Task;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.api.csi.ControllerPublishVolumeRequest;
import io.swarmd.api.csi.ControllerUnpublishVolumeRequest;
import io.swarmd.api.csi.CreateVolumeRequest;
import io.swarmd.api.csi.VolumeCapability;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.simulation.storage.Disks;
import io.swarmd.simulation.storage.MachineDisks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The simulated disks report a task that starts without its volume, wherever swarmd could have prevented it. */
class MachineDisksTest {

  private static final Task TASK = Task.newBuilder().setId("t1")
      .addVolumes(VolumeAttachment.newBuilder().setId("v1").setSource("data")).build();
  private static final String WITHOUT_VOLUME = "task t1 runs on n1 without its volume data";

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final Set<String> members = new HashSet<>(Set.of("n1"));
  private final List<String> violations = new ArrayList<>();
  private final MachineDisks machine = new Disks(environment, new Observer() {
    @Override
    public void violation(String what) {
      violations.add(what);
    }
  }, members::contains).on("n1");

  @BeforeEach
  void attach() {
    call("CreateVolume",
        CreateVolumeRequest.newBuilder().setName("disk").addVolumeCapabilities(VolumeCapability.getDefaultInstance()).build());
    call("ControllerPublishVolume", ControllerPublishVolumeRequest.newBuilder().setVolumeId("disk").setNodeId("n1").build());
  }

  private void mount() {
    finish(machine.mount(VolumeAssignment.newBuilder().setId("v1").setVolumeId("disk").build(), Map.of()));
  }

  private void detach() {
    call("ControllerUnpublishVolume", ControllerUnpublishVolumeRequest.newBuilder().setVolumeId("disk").setNodeId("n1").build());
  }

  private void call(String method, Message request) {
    finish(machine.call(DriverCall.newBuilder().setMethod(method).setRequest(request.toByteString()).build()));
  }

  private void finish(CompletableFuture<?> work) {
    environment.runFor(Duration.ofSeconds(1));
    assertThat(work).isCompleted();
  }

  @Test
  void aMemberMustNotStartATaskWhoseDiskWasDetached() {
    mount();
    detach();
    machine.started(TASK);
    assertThat(violations).contains(WITHOUT_VOLUME);
  }

  @Test
  void aRemovedNodeMayLoseItsDiskWhileATaskStarts() {
    mount();
    members.clear();
    detach();
    machine.started(TASK);
    assertThat(violations).isEmpty();
  }

  @Test
  void aRemovedNodeStillHasToMountBeforeItStartsATask() {
    members.clear();
    machine.started(TASK);
    assertThat(violations).containsExactly(WITHOUT_VOLUME);
  }
}
