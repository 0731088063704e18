package io.swarmd.agent.docker.device;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.NodeDescription;
import io.swarmd.model.container.NodeDevices;
import io.swarmd.model.container.NodeDevices.Gpu;
import io.swarmd.model.container.NodeRequirement;
import io.swarmd.model.engine.EngineApi;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineDevicesTest {

  @TempDir
  private Path root;
  private Path dev;
  @TempDir
  private Path cdi;
  private EngineDevices devices;
  private final NodeDescription.Builder node = NodeDescription.newBuilder();

  @BeforeEach
  void create() throws IOException {
    dev = Files.createDirectory(root.resolve("dev"));
    devices = new EngineDevices(dev, List.of(cdi, cdi.resolve("missing")), true);
  }

  private static JsonNode json(String text) throws IOException {
    return new ObjectMapper().readTree(text.replace('\'', '"'));
  }

  private NodeDevices found(String api, String info, String podman) throws IOException {
    node.getEngineBuilder().putLabels("executor", "docker").putLabels(EngineApi.LABEL, api);
    return NodeDevices.of(devices.addTo(node.build(), json(info), podman, true));
  }

  private void plug(String... names) throws IOException {
    for (String name : names) {
      Files.createDirectories(dev.resolve(name).getParent());
      Files.createFile(dev.resolve(name));
    }
  }

  @Test
  void listChangesOnlyOnDeviceAddOrRemove() throws IOException {
    plug("kvm", "bus/usb/001/001");
    NodeDevices before = found("1.41", "{}", "");
    assertThat(before.cdiIsOff()).isTrue();
    plug("pts/3", "shm/x", "loop9", "dm-1", "tty5", "mapper/a", "disk/by-uuid/1");
    assertThat(found("1.41", "{}", "")).isEqualTo(before);
    plug("ttyUSB0");
    assertThat(found("1.41", "{}", "").files()).hasValue(List.of("/dev/bus/usb/001/001", "/dev/kvm", "/dev/ttyUSB0"));
  }

  @Test
  void aNewEngineListsItsDevicesAndCdiComesBeforeFiles() throws IOException {
    plug("nvidia0");
    assertThat(found("1.51", "{'CDISpecDirs':['/x']}", "").gpus()).containsExactly(new Gpu("0", "/dev/nvidia0"));
    assertThat(found("1.51", "{'CDISpecDirs':['/x'],'DiscoveredDevices':[{'Source':'cdi','ID':'nvidia.com/gpu=0'}]}", "").gpus())
        .containsExactly(new Gpu("0", "nvidia.com/gpu=0"));
    node.getEngineBuilder().putLabels(NodeRequirement.GPUS, "4");
    assertThat(found("1.41", "{}", "").gpus()).as("the Engine's own label says otherwise").isEmpty();
  }

  @Test
  void directoriesAreReadAndBrokenFilesSkipped() throws IOException {
    Files.writeString(cdi.resolve("a.yaml"), "kind: a.com/gpu\r\ndevices:\r\n- name: 0\r\n", StandardCharsets.UTF_16);
    Files.writeString(cdi.resolve("b.json"), "{\"kind\":\"b.com/toy\",\"devices\":[{\"name\":\"one\"}]}");
    Files.writeString(cdi.resolve("c.yaml"), "kind: [");
    Files.writeString(cdi.resolve("d.json"), "");
    Files.writeString(cdi.resolve("e.yaml"), "");
    String info = "{'CDISpecDirs':['" + cdi + "']}";
    assertThat(found("1.47", info, "").cdi()).hasValue(List.of("a.com/gpu=0", "b.com/toy=one"));
    Files.delete(cdi.resolve("a.yaml"));
    Files.writeString(cdi.resolve("c.yaml"), "{kind: c.com/toy, devices: [{name: x}]}");
    assertThat(found("1.47", info, "").cdi()).hasValue(List.of("b.com/toy=one", "c.com/toy=x"));
  }

  @Test
  void missingDevicesAreUnknownInsideContainer() throws IOException {
    devices = new EngineDevices(dev, List.of(cdi), false);
    assertThat(found("1.41", "{}", "5.4.0")).isEqualTo(NodeDevices.UNKNOWN);
  }

  @Test
  void anOldPodmanGetsTheEditsAndNoDevicesWithHooks() throws IOException {
    Files.writeString(cdi.resolve("a.yaml"), """
        kind: a.com/toy
        containerEdits: {mounts: [{hostPath: /lib/a, containerPath: /a, options: [ro, bind]}]}
        devices:
        - {name: one, containerEdits: {env: [TOY=1], deviceNodes: [{path: /dev/toy, hostPath: /dev/zero}]}}
        - {name: two, containerEdits: {hooks: [{path: /bin/true}]}}
        """);
    ObjectNode request = (ObjectNode) json("{'HostConfig':{'DeviceRequests':[{'Driver':'cdi','DeviceIDs':['a.com/toy=one']}]}}");
    assertThat(found("1.41", "{}", "5.4.0").cdi()).hasValue(List.of("a.com/toy=one", "a.com/toy=two"));
    devices.applyCdi(request);
    assertThat(request.at("/HostConfig/DeviceRequests")).hasSize(1);
    assertThat(found("1.41", "{}", "4.3.1").cdi()).hasValue(List.of("a.com/toy=one"));
    devices.applyCdi(request);
    assertThat(request).isEqualTo(json("{'Env':['TOY=1'],'HostConfig':{'DeviceRequests':[],'Binds':['/lib/a:/a:ro'],"
        + "'Devices':[{'PathOnHost':'/dev/zero','PathInContainer':'/dev/toy','CgroupPermissions':'rwm'}]}}"));
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  @Test
  void otherVendorIsNotDetectedAsAmdGpu() throws IOException {
    plug("kfd", "dri/renderD128", "dri/renderD129");
    write("sys/class/drm/renderD128/device/vendor", "0x8086\n");
    write("sys/class/drm/renderD129/device/vendor", "0x1002\n");
    assertThat(found("1.41", "{}", "").gpus()).containsExactly(new Gpu("0", "/dev/dri/renderD129"));
  }

  @Test
  void anNvidiaGpuIsFoundBeforeItHasAFile() throws IOException {
    write("proc/driver/nvidia/gpus/0000:01:00.0/information", "Model: \t Tesla T4\nDevice Minor: \t 0\n");
    assertThat(found("1.41", "{}", "").gpus()).containsExactly(new Gpu("0", "/dev/nvidia0"));
  }
}
