package io.swarmd.agent.docker.request;

import static io.swarmd.agent.docker.TestTasks.task;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.model.Device;
import io.swarmd.api.Mount;
import io.swarmd.api.Mount.BindOptions.Propagation;
import io.swarmd.api.Task;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.container.NodeDevices;
import io.swarmd.model.resource.GenericResources;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Engine request generated for each label. */
class LabelSettingsTest {

  private static Task.Builder labelled(String label, String value) {
    Task.Builder task = task("id", spec -> { });
    task.getServiceAnnotationsBuilder().putLabels("swarmd." + label, value);
    return task;
  }

  private static Mount.Builder bind(String target) {
    return Mount.newBuilder().setType(Mount.Type.BIND).setSource("/here").setTarget(target);
  }

  private static JsonNode sent(Task.Builder task) {
    return SentJson.of(TaskContainer.of(task.build(), false).request(List.of(), VolumeMounts.NONE));
  }

  @ParameterizedTest
  @Tag("compose-files-20")
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {
      "privileged          | true                  | /HostConfig/Privileged        | true",
      "devices             | /dev/dri,/dev/a:/dev/b:r | /HostConfig/Devices | [{'PathOnHost':'/dev/dri','PathInContainer':'/dev/dri',"
          + "'CgroupPermissions':'rwm'},{'PathOnHost':'/dev/a','PathInContainer':'/dev/b','CgroupPermissions':'r'}]",
      "devices             | x.com/toy=one         | /HostConfig/DeviceRequests    | [{'Driver':'cdi','DeviceIDs':['x.com/toy=one']}]",
      "gpus                | all                   | /HostConfig/DeviceRequests    | [{'Driver':'','Count':-1,'DeviceIDs':[],"
          + "'Capabilities':[['gpu']],'Options':{}}]",
      "gpus                | device=0,1,driver=nvidia,capabilities=utility | /HostConfig/DeviceRequests | [{'Driver':'nvidia',"
          + "'Count':0,'DeviceIDs':['0','1'],'Capabilities':[['gpu','utility']],'Options':{}}]",
      "device-cgroup-rules | c 1:3 mr,a 7:* rmw    | /HostConfig/DeviceCgroupRules | ['c 1:3 mr','a 7:* rmw']",
      "shm-size            | 64m                   | /HostConfig/ShmSize           | 67108864",
      "ipc                 | host                  | /HostConfig/IpcMode           | 'host'",
      "pid                 | host                  | /HostConfig/PidMode           | 'host'",
      "userns-mode         | host                  | /HostConfig/UsernsMode        | 'host'",
      "uts                 | host                  | /HostConfig/UTSMode           | 'host'",
      "network-mode        | none                  | /HostConfig/NetworkMode       | 'none'",
      "cgroup              | private               | /HostConfig/CgroupnsMode      | 'private'",
      "cgroup-parent       | m.slice               | /HostConfig/CgroupParent      | 'm.slice'",
      "runtime             | runc                  | /HostConfig/Runtime           | 'runc'",
      "domainname          | example.com           | /Domainname                   | 'example.com'",
      "storage-opt         | size=20G              | /HostConfig/StorageOpt        | {'size':'20G'}",
      "annotations         | a=1,b=2               | /HostConfig/Annotations       | {'a':'1','b':'2'}",
      "blkio-config        | weight=300            | /HostConfig/BlkioWeight       | 300",
      "blkio-config        | weight_device=/dev/a:9 | /HostConfig/BlkioWeightDevice | [{'Path':'/dev/a','Weight':9}]",
      "blkio-config        | device_read_bps=/dev/a:1k,device_read_bps=/dev/b:1 | /HostConfig/BlkioDeviceReadBps"
          + " | [{'Path':'/dev/a','Rate':1024},{'Path':'/dev/b','Rate':1}]",
      "oom-kill-disable    | true                  | /HostConfig/OomKillDisable    | true",
      "cpuset              | 0-3                   | /HostConfig/CpusetCpus        | '0-3'",
      "cpu-shares          | 512                   | /HostConfig/CpuShares         | 512",
      "cpu-period          | 100000                | /HostConfig/CpuPeriod         | 100000",
      "cpu-quota           | 50000                 | /HostConfig/CpuQuota          | 50000",
      "cpu-rt-period       | 1000                  | /HostConfig/CpuRealtimePeriod | 1000",
      "cpu-rt-runtime      | 950                   | /HostConfig/CpuRealtimeRuntime | 950",
      "cpu-count           | 2                     | /HostConfig/CpuCount          | 2",
      "cpu-percent         | 50                    | /HostConfig/CpuPercent        | 50"})
  void aLabelIsAFieldOfTheRequest(String label, String value, String place, String json) {
    assertThat(sent(labelled(label, value)).at(place).toString()).isEqualTo(SentJson.parse(json).toString());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {
      "nvidia.com/gpu=0 nvidia.com/gpu=1 | 1 | 1 | cdi ['nvidia.com/gpu=1']",
      "nvidia.com/gpu=0 nvidia.com/gpu=1 | `` | 0 | cdi ['nvidia.com/gpu=0']",
      "nvidia.com/gpu=0 nvidia.com/gpu=1 | device=all | `` | cdi ['nvidia.com/gpu=0','nvidia.com/gpu=1']",
      "nvidia.com/gpu=0 nvidia.com/gpu=GPU-a | `` | GPU-a | cdi ['nvidia.com/gpu=GPU-a']",
      "/dev/nvidia0 /dev/nvidia1 | all,capabilities=video | 0 1 | nvidia ['0','1'] [['gpu','video']]",
      "/dev/nvidia0 /dev/nvidia1 | 1 | GPU-a | nvidia ['GPU-a'] [['gpu']]",
      "/dev/nvidia0 /dev/nvidia1 | `` | blue 1 | nvidia ['1'] [['gpu']]",
      "/dev/nvidia0 | `` | blue | ``",
      "nvidia.com/gpu=0 | `` | blue | ``",
      "/dev/kfd /dev/dri/renderD128 /dev/dri/renderD129 | 1 | 1 | /dev/kfd /dev/dri/renderD129",
      "/dev/kvm | `` | mine | ``"})
  void gpuRequestsMatchNodeDevices(String has, String label, String assigned, String asked) {
    List<String> names = List.of(has.split(" "));
    NodeDevices node = new NodeDevices(Optional.of(names), Optional.of(names), false,
        has.startsWith("/") ? NodeDevices.gpusOfDrivers(names) : NodeDevices.gpusAmong(names));
    Task.Builder task = labelled("gpus", label);
    Stream.of(assigned.split(" ")).filter(id -> !id.isEmpty())
        .forEach(id -> task.addAssignedGenericResources(GenericResources.named("gpu", id)));
    JsonNode host = TaskContainer.of(task.build(), false).request(List.of(), VolumeMounts.NONE, node).path("HostConfig");
    assertThat(String.join(" ", Stream.concat(host.findValuesAsText("PathOnHost").stream(), host.path("DeviceRequests")
        .valueStream().map(one -> one.path("Driver").asText() + " " + one.path("DeviceIDs") + " " + one.path("Capabilities")))
        .toList()).strip().replace('"', '\'')).isEqualTo(asked);
  }

  @Test
  void allLabelsChangeTheRequest() {
    Task.Builder plain = task("id", spec -> spec.addMounts(bind("/data")));
    for (ContainerSetting<?> setting : ContainerSetting.all()) {
      String value = List.of("true", "1", "all", "host", "none", "z", "/dev/a", "a=1", "weight=1", "c 1:3 r").stream()
          .filter(text -> setting.validate(text).isEmpty()).findFirst().orElseThrow();
      Task.Builder labelled = plain.clone();
      labelled.getServiceAnnotationsBuilder().putLabels(setting.label(), value);
      assertThat(sent(labelled)).as(setting + "=" + value).isNotEqualTo(sent(plain));
    }
  }

  @Test
  void devicesOfVolumesStay() {
    JsonNode request = SentJson.of(TaskContainer.of(labelled("devices", "/dev/a").build(), false)
        .request(List.of(), new VolumeMounts(List.of(), List.of(new Device("rwm", "/disk", "/dev/sdb")))));
    assertThat(request.at("/HostConfig/Devices").findValuesAsText("PathInContainer")).containsExactly("/disk", "/dev/a");
  }

  @Test
  void relabelingAndDirectoryCreationUseBindSyntax() {
    Task.Builder task = labelled("selinux", "/data:Z,/shared:z");
    task.getSpecBuilder().getContainerBuilder().addMounts(bind("/data").setReadonly(true)).addMounts(bind("/other"))
        .addMounts(bind("/shared").setBindOptions(Mount.BindOptions.newBuilder().setPropagation(Propagation.RSLAVE)))
        .addMounts(Mount.newBuilder().setType(Mount.Type.VOLUME).setSource("v").setTarget("/volume"));
    JsonNode host = sent(task).at("/HostConfig");
    assertThat(host.at("/Binds")).isEqualTo(SentJson.parse("['/here:/data:ro,Z','/here:/shared:rw,z,rslave']"));
    assertThat(host.at("/Mounts").findValuesAsText("Target")).containsExactly("/other", "/volume");

    task.getServiceAnnotationsBuilder().putLabels("swarmd.create-host-path", "/other");
    assertThat(sent(task).at("/HostConfig/Binds").toString()).contains("/here:/other:rw");
  }

  @Test
  void mountUnsupportedByBindSyntaxIsNotSilentlyChanged() {
    Mount.Builder recursive = bind("/data");
    recursive.getBindOptionsBuilder().setNonrecursive(true);
    Task.Builder task = labelled("create-host-path", "true");
    task.getSpecBuilder().getContainerBuilder().addMounts(recursive);
    assertThat(sent(task).at("/HostConfig/Mounts/0/BindOptions"))
        .isEqualTo(SentJson.parse("{'NonRecursive':true,'CreateMountpoint':true}"));
    task.getServiceAnnotationsBuilder().putLabels("swarmd.selinux", "z");
    assertThatThrownBy(() -> sent(task)).hasMessageContaining("swarmd.selinux cannot be applied to the mount at /data");
  }
}
