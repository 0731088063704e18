package io.swarmd.agent.docker.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TaskMountsTest {

  private static Mount.Builder mount(Mount.Type type, String source, String target) {
    return Mount.newBuilder().setType(type).setSource(source).setTarget(target);
  }

  private static JsonNode sent(Mount.Builder mount) {
    return SentJson.of(TaskMounts.of(List.of(mount.build())).mounts());
  }

  @Tag("dispatch-77")
  @ParameterizedTest
  @CsvSource(delimiter = '|', emptyValue = "", value = {
      "BIND    | /a   | b  | invalid mount target, must be an absolute path: b",
      "BIND    | a    | /b | invalid bind mount source, must be an absolute path: a",
      "BIND    | ''   | /b | 'invalid bind mount source, must be an absolute path: '",
      "VOLUME  | /a   | /b | invalid volume mount source, must not be an absolute path: /a",
      "VOLUME  | a    | ''  | 'invalid mount target, must be an absolute path: '",
      "TMPFS   | a    | /b | invalid tmpfs source, source must be empty",
      "TMPFS   | ''   | b  | invalid mount target, must be an absolute path: b",
      "NPIPE   | ''   | b  | invalid npipe source, source must not be empty",
      "CLUSTER | ''   | /b | invalid cluster source, source cannot be empty"})
  void aMountThatMakesNoSenseIsRefused(Mount.Type type, String source, String target, String text) {
    assertThatThrownBy(() -> TaskMounts.of(List.of(mount(type, source, target).build())))
        .isInstanceOf(IllegalArgumentException.class).hasMessage(text);
  }

  @Test
  void bindsAreSent() {
    Mount.Builder bind = mount(Mount.Type.BIND, "/a", "/b").setReadonly(true)
        .setConsistency(Mount.Consistency.CACHED);
    bind.getBindOptionsBuilder().setPropagation(Mount.BindOptions.Propagation.RSLAVE).setNonrecursive(true);
    assertThat(sent(bind)).isEqualTo(SentJson.parse("[{'Type':'bind','Source':'/a','Target':'/b','ReadOnly':true,"
        + "'BindOptions':{'Propagation':'rslave','NonRecursive':true},'Consistency':'cached'}]"));
  }

  @Test
  void anEngineIsToldOnlyWhatTheSpecSays() {
    Mount.Builder bind = mount(Mount.Type.BIND, "/", "/rootfs");
    String plain = "{'Type':'bind','Source':'/','Target':'/rootfs','ReadOnly':false";
    assertThat(sent(bind)).isEqualTo(SentJson.parse("[" + plain + "}]"));
    bind.getBindOptionsBuilder().setNonrecursive(true);
    assertThat(sent(bind)).isEqualTo(SentJson.parse("[" + plain + ",'BindOptions':{'NonRecursive':true}}]"));
    assertThat(sent(mount(Mount.Type.VOLUME, "data", "/b")))
        .isEqualTo(SentJson.parse("[{'Type':'volume','Source':'data','Target':'/b','ReadOnly':false}]"));
  }

  @Test
  void volumesAreSentAndThoseWithADriverAreMadeBefore() {
    Mount.Builder volume = mount(Mount.Type.VOLUME, "data", "/b");
    volume.getVolumeOptionsBuilder().setNocopy(true).putLabels("l", "v").setSubpath("in")
        .getDriverConfigBuilder().setName("local").putOptions("type", "tmpfs");
    assertThat(sent(volume)).isEqualTo(SentJson.parse("[{'Type':'volume','Source':'data','Target':'/b',"
        + "'ReadOnly':false,'VolumeOptions':{'NoCopy':true,'Labels':{'l':'v'},'DriverConfig':{'Name':'local',"
        + "'Options':{'type':'tmpfs'}},'Subpath':'in'}}]"));
    assertThat(TaskMounts.of(List.of(volume.build())).volumes()).singleElement()
        .satisfies(made -> assertThat(made.name()).isEqualTo("data"))
        .satisfies(made -> assertThat(made.labels()).isEqualTo(Map.of("l", "v")));
    assertThat(TaskMounts.of(List.of(mount(Mount.Type.VOLUME, "", "/b").build())).volumes()).isEmpty();
  }

  @Test
  void namedPipesAreSent() {
    Mount.Builder pipe = mount(Mount.Type.NPIPE, "\\\\.\\pipe\\a", "\\\\.\\pipe\\b");
    assertThat(sent(pipe).at("/0/Type").asText()).isEqualTo("npipe");
  }

  @Test
  @Tag("dispatch-78")
  void tmpfsWithOtherOptionsIsText() {
    Mount.Builder memory = mount(Mount.Type.TMPFS, "", "/t");
    memory.getTmpfsOptionsBuilder().setSizeBytes(64L << 20).setMode(01777).setOptions("[[\"exec\"]]");
    TaskMounts mounts = TaskMounts.of(List.of(memory.build()));
    assertThat(mounts.mounts()).isEmpty();
    assertThat(mounts.temporary()).isEqualTo(Map.of("/t", "mode=1777,size=64m,exec"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', emptyValue = "", value = {
      "false | 0          | 0   | ''           | ''",
      "true  | 0          | 0   | ''           | ro",
      "false | 1000       | 448 | ''           | mode=700,size=1000",
      "false | 2048       | 0   | [[\"noexec\"]] | size=2k,noexec",
      "false | 0          | 0   | 'null'       | ''",
      "false | 0          | 0   | []           | ''",
      "true  | 0          | 0   | exec         | ro,exec",
      "false | 0          | 0   | 'exec,noexec' | exec,noexec",
      "false | 3221225472 | 0   | ''           | size=3g"})
  void optionsOfTemporaryFileSystems(boolean readOnly, long size, int mode, String options, String text) {
    Mount.Builder memory = mount(Mount.Type.TMPFS, "", "/t").setReadonly(readOnly);
    memory.getTmpfsOptionsBuilder().setSizeBytes(size).setMode(mode).setOptions(options);
    assertThat(TaskMounts.TmpfsText.of(memory.build())).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "[[\"suid\"]] | invalid tmpfs option \"suid\": only exec, noexec, uid, gid, nr_inodes, noatime and a size in % are known",
      "exec,suid    | invalid tmpfs option \"suid\": only exec, noexec, uid, gid, nr_inodes, noatime and a size in % are known",
      "[exec        | 'invalid tmpfs options, a list such as [[\"exec\"]] is expected: [exec'"})
  void otherOptionsOfTemporaryFileSystemsAreRefused(String options, String text) {
    Mount.Builder memory = mount(Mount.Type.TMPFS, "", "/t");
    memory.getTmpfsOptionsBuilder().setOptions(options);
    assertThatThrownBy(() -> TaskMounts.of(List.of(memory.build()))).hasMessage(text);
  }

  @Test
  void tmpfsIsAMountForDockerAndTextForPodman() {
    Mount.Builder memory = mount(Mount.Type.TMPFS, "", "/t");
    memory.getTmpfsOptionsBuilder().setSizeBytes(2048).setMode(0700).setOptions("null");
    Task.Builder task = Task.newBuilder().setId("t");
    task.getSpecBuilder().getContainerBuilder().setImage("web").addMounts(memory);
    TaskContainer container = TaskContainer.of(task.build(), false);
    ObjectNode request = container.request(List.of(), VolumeMounts.NONE);
    assertThat(SentJson.of(request).at("/HostConfig/Mounts")).isEqualTo(SentJson.parse(
        "[{'Type':'tmpfs','Source':'','Target':'/t','ReadOnly':false,'TmpfsOptions':{'SizeBytes':2048,'Mode':448}}]"));
    assertThat(request.at("/HostConfig/Tmpfs")).isEmpty();

    container.useTmpfsText(request);
    assertThat(request.at("/HostConfig/Mounts")).isEmpty();
    assertThat(request.at("/HostConfig/Tmpfs")).isEqualTo(SentJson.parse("{'/t':'mode=700,size=2k'}"));
  }
}
