package io.swarmd.csi;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.csi.ControllerGrpc;
import io.swarmd.api.csi.CreateVolumeRequest;
import io.swarmd.api.csi.CreateVolumeResponse;
import io.swarmd.api.csi.DeleteVolumeRequest;
import io.swarmd.api.csi.GetPluginCapabilitiesRequest;
import io.swarmd.api.csi.GetPluginCapabilitiesResponse;
import io.swarmd.api.csi.IdentityGrpc;
import io.swarmd.api.csi.ProbeRequest;
import io.swarmd.api.csi.ProbeResponse;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.csi.folders.FolderDriver;
import io.swarmd.csi.folders.FolderStore;
import io.swarmd.loop.FailureCause;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DriverTest {

  private static final CreateVolumeRequest DATA = CreateVolumeRequest.newBuilder().setName("data")
      .addVolumeCapabilities(CsiConversions.capability(VolumeAccessMode.getDefaultInstance())).build();

  @TempDir
  Path directory;
  private Path socket;
  private FolderStore store;

  @BeforeEach
  void createStore() throws IOException {
    socket = directory.resolve("csi.sock");
    store = FolderStore.in(directory.resolve("store"));
  }

  private FolderDriver start(FolderDriver.Settings settings) throws IOException {
    return FolderDriver.start(socket, store, settings);
  }

  private static Status failure(CompletableFuture<?> call) {
    try {
      call.join();
      throw new AssertionError("the call succeeded");
    } catch (CompletionException failure) {
      return ((StatusRuntimeException) FailureCause.of(failure)).getStatus();
    }
  }

  @Test
  void queriesCapabilitiesOnlyBeforeFirstCall() throws IOException {
    try (FolderDriver running = start(FolderDriver.Settings.of("n1")); Driver driver = Driver.at(socket)) {
      CreateVolumeResponse made = driver.call(ControllerGrpc.getCreateVolumeMethod(), DATA).join();
      driver.call(ControllerGrpc.getCreateVolumeMethod(), DATA).join();

      assertThat(made.getVolume().getVolumeId()).isEqualTo("id-data");
      assertThat(store.methods()).containsExactly("Probe", "GetPluginCapabilities", "ControllerGetCapabilities",
          "NodeGetInfo", "NodeGetCapabilities", "CreateVolume", "CreateVolume");
    }
  }

  @Test
  @Tag("cluster-volumes-9")
  void reportsCapabilities() throws IOException {
    try (FolderDriver running = start(FolderDriver.Settings.of("n1").withoutAttaching().withoutStaging().withVolumesMax(3));
        Driver driver = Driver.at(socket)) {
      DriverCapabilities capabilities = driver.capabilities().join();

      assertThat(capabilities.controller()).contains(new DriverCapabilities.Controller(true, false));
      assertThat(capabilities.node()).hasValueSatisfying(node -> {
        assertThat(node.stages()).isFalse();
        assertThat(node.info().getNodeId()).isEqualTo("n1");
        assertThat(node.info().getMaxVolumesPerNode()).isEqualTo(3);
      });
    }
  }

  @Test
  void aDriverMayNeedNoController() throws IOException {
    MultiThreadIoEventLoopGroup thread = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    Server mountsOnly = NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
        .channelType(NioServerDomainSocketChannel.class).bossEventLoopGroup(thread).workerEventLoopGroup(thread)
        .addService(new IdentityGrpc.IdentityImplBase() {
          @Override
          public void probe(ProbeRequest request, StreamObserver<ProbeResponse> caller) {
            caller.onNext(ProbeResponse.getDefaultInstance());
            caller.onCompleted();
          }

          @Override
          public void getPluginCapabilities(
              GetPluginCapabilitiesRequest request, StreamObserver<GetPluginCapabilitiesResponse> caller) {
            caller.onNext(GetPluginCapabilitiesResponse.getDefaultInstance());
            caller.onCompleted();
          }
        }).build().start();
    try (Driver driver = Driver.at(socket)) {
      assertThat(driver.capabilities().join().controller()).contains(DriverCapabilities.Controller.NONE);
    } finally {
      mountsOnly.shutdownNow();
      thread.shutdownGracefully();
    }
  }

  @Test
  void queriesAgainAfterRestart() throws IOException {
    AtomicInteger ends = new AtomicInteger();
    try (Driver driver = Driver.at(socket, ends::incrementAndGet)) {
      try (FolderDriver first = start(FolderDriver.Settings.of("n1"))) {
        assertThat(driver.capabilities().join().controller().orElseThrow().attaches()).isTrue();
      }
      await().untilAsserted(() -> assertThat(ends).hasValue(1));
      assertThat(failure(driver.capabilities()).getCode()).isEqualTo(Status.Code.UNAVAILABLE);

      try (FolderDriver second = start(FolderDriver.Settings.of("n1").withoutAttaching())) {
        assertThat(driver.capabilities().join().controller().orElseThrow().attaches()).isFalse();
      }
    }
  }

  @Test
  @Tag("longer")
  void aDriverThatHangsFailsItsCallInTime() throws IOException {
    store.hang("CreateVolume");
    try (FolderDriver running = start(FolderDriver.Settings.of("n1"));
        Driver driver = Driver.at(socket, Duration.ofSeconds(1))) {
      // The timeout also applies to the initial queries, which may be slow on a busy machine.
      await().ignoreExceptions().untilAsserted(() -> driver.capabilities().join());
      Status status = failure(driver.call(ControllerGrpc.getCreateVolumeMethod(), DATA));

      assertThat(status.getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
      assertThat(status.getDescription()).isEqualTo("CreateVolume timed out after 1 s");
    }
  }

  @Test
  void aMissingDriverFailsTheCall() {
    try (Driver driver = Driver.at(socket)) {
      Status status = failure(driver.call(ControllerGrpc.getCreateVolumeMethod(), DATA));

      assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      assertThat(status.getDescription()).isEqualTo("the driver does not respond");
    }
  }

  @Test
  void executesCallsFromOtherNodes() throws IOException {
    try (FolderDriver running = start(FolderDriver.Settings.of("n1")); Driver driver = Driver.at(socket)) {
      DriverCall call = ControllerCalls.call("folders", ControllerGrpc.getCreateVolumeMethod(), DATA);
      DriverAnswer answer = ControllerCalls.execute(driver, call).join();

      assertThat(ControllerCalls.decodeResponse(ControllerGrpc.getCreateVolumeMethod(), answer).getVolume().getVolumeId())
          .isEqualTo("id-data");
    }
  }

  @Test
  void propagatesFailuresToCaller() throws IOException {
    store.fail("DeleteVolume", Status.Code.OUT_OF_RANGE);
    try (FolderDriver running = start(FolderDriver.Settings.of("n1")); Driver driver = Driver.at(socket)) {
      DriverAnswer answer = ControllerCalls.execute(driver, ControllerCalls.call("folders",
          ControllerGrpc.getDeleteVolumeMethod(), DeleteVolumeRequest.newBuilder().setVolumeId("id-data").build())).join();

      assertThatThrownBy(() -> ControllerCalls.decodeResponse(ControllerGrpc.getDeleteVolumeMethod(), answer))
          .isInstanceOf(StatusRuntimeException.class)
          .hasMessage("OUT_OF_RANGE: the test wants DeleteVolume to fail");
    }
  }

  @Test
  void rejectsCallsOfLaterReleases() {
    try (Driver driver = Driver.at(socket)) {
      DriverAnswer answer = ControllerCalls.execute(driver, DriverCall.newBuilder().setMethod("Fly").build()).join();

      assertThat(answer.getCode()).isEqualTo(Status.Code.UNIMPLEMENTED.value());
      assertThat(answer.getMessage()).isEqualTo("this node does not know the call Fly: upgrade its swarmd");
    }
  }
}
