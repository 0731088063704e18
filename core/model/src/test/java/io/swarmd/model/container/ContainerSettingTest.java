package io.swarmd.model.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Annotations;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.label.KnownLabels;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerSettingTest {

  private static Annotations service(String attribute, String value) {
    return Annotations.newBuilder().putLabels("swarmd." + attribute, value).build();
  }

  private static String read(String attribute, String value) {
    Annotations service = service(attribute, value);
    assertThat(ContainerSetting.validate(service)).isEmpty();
    return ContainerSetting.all().stream().filter(setting -> setting.label().equals("swarmd." + attribute)).findFirst()
        .orElseThrow().in(service).map(Object::toString).orElse("nothing");
  }

  @ParameterizedTest
  @CsvSource(quoteCharacter = '\'', delimiter = '|', value = {
      "privileged          | TRUE                                 | true",
      "privileged          | false                                | nothing",
      "shm-size            | ''                                   | nothing",
      "shm-size            | 64m                                  | 67108864",
      "shm-size            | 1.5gb                                | 1610612736",
      "devices             | /dev/dri, /dev/a:/dev/b:r            | [/dev/dri, /dev/a:/dev/b:r]",
      "devices             | /dev/a:/dev/a:rwm                    | [/dev/a]",
      "devices             | /dev/a:rw,example.com/toy=one        | [/dev/a:rw, example.com/toy=one]",
      "device-cgroup-rules | 'c 1:3 mr,a 7:* rmw'                 | [c 1:3 mr, a 7:* rmw]",
      "gpus                | all                                  | [all]",
      "gpus                | 2,driver=nvidia                      | [2,driver=nvidia]",
      "gpus                | device=0,1                           | ['\"device=0,1\"']",
      "gpus                | '\"device=0,1\",capabilities=utility;all' | ['\"device=0,1\",capabilities=utility, all']",
      "ipc                 | shareable                            | shareable",
      "annotations         | 'a=1,\"b=2,3\",c=x=y'                | '{a=1, b=2,3, c=x=y}'",
      "blkio-config        | weight=300,device_read_bps=/dev/sda:1k | [weight=300, device_read_bps=/dev/sda:1024]",
      "cpuset              | 0-3,5                                | 0-3,5",
      "cpu-quota           | -1                                   | -1"})
  void parsesComposeSyntax(String attribute, String value, String read) {
    assertThat(read(attribute, value)).isEqualTo(read.replace("['", "[").replace("']", "]"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "privileged          | yes            | \"yes\" is neither true nor false",
      "shm-size            | lots           | \"lots\" is not a size: write 64m",
      "devices             | dri            | \"dri\" is not a device: write /dev/dri or /dev/sda:/dev/xvda:r",
      "device-cgroup-rules | x              | \"x\" is not a device rule: write c 1:3 mr",
      "gpus                | none           | \"none\" requests no GPUs: write all, 2 or device=0,1",
      "gpus                | 2,device=0     | \"2,device=0\" requests no GPUs: write all, 2 or device=0,1",
      "gpus                | 1,divers=x     | \"1,divers=x\" requests no GPUs: write all, 2 or device=0,1",
      "ipc                 | service:db     | \"service:db\" is not supported on a cluster: that container may run on another node",
      "ipc                 | mine           | \"mine\" is not host, private, shareable or none",
      "pid                 | mine           | \"mine\" is not host",
      "annotations         | a              | \"a\" has no name and value: write com.example.team=blue",
      "blkio-config        | weight=/dev/a:1 | \"weight=/dev/a:1\" is invalid: write weight=300",
      "blkio-config        | device_read_bps=1 | \"device_read_bps=1\" is invalid: write device_read_bps=/dev/sda:100",
      "cpuset              | one            | \"one\" is not a CPU list: write 0-3 or 0,2",
      "cpu-shares          | 1.5            | \"1.5\" is not an integer",
      "selinux             | /data          | \"/data\" is invalid: write z for all mounts, or /data:z for the one at /data"})
  void reportsInvalidValue(String attribute, String value, String fault) {
    assertThat(ContainerSetting.validate(service(attribute, value))).contains("label swarmd." + attribute + ": " + fault);
  }

  @Test
  void mountsAreChosenByTheirTargets() {
    ContainerSetting.MountChoice choice = ContainerSetting.SELINUX.in(service("selinux", "z,/data:Z")).orElseThrow();
    assertThat(choice.of("/data")).contains("Z");
    assertThat(choice.of("/other")).contains("z");
    Map<String, String> all = Map.of("/a:b", "true");
    assertThat(ContainerSetting.CREATE_HOST_PATH.in(service("create-host-path", ContainerSetting.MountChoice.text(all)))
        .orElseThrow().byTarget()).isEqualTo(all);
    assertThat(ContainerSetting.CREATE_HOST_PATH.in(service("create-host-path", "/a")).orElseThrow().of("/b")).isEmpty();
  }

  @Test
  @Tag("compose-files-22")
  void onlyLabelsThatContainersNoticeMakeADifference() {
    Annotations small = service("shm-size", "64m");
    assertThat(same(small, service("shm-size", "65m"))).isFalse();
    assertThat(same(small, Annotations.getDefaultInstance())).isFalse();
    assertThat(same(small, service("shm-size", "65536k"))).as("in other words").isTrue();
    assertThat(same(small, small.toBuilder().putLabels("swarmd.avoid", "spot").putLabels("a", "b").build()))
        .isTrue();
    assertThat(same(small, small.toBuilder().putLabels("swarmd.create-host-path", "true").build()))
        .as("a running container has its folders").isTrue();
  }

  private static boolean same(Annotations one, Annotations other) {
    return !KnownLabels.replaceTask(ServiceSpec.newBuilder().setAnnotations(one).build(), other);
  }

  @Test
  void listsTheSameSettingsAsKnownLabels() {
    assertThat(ContainerSetting.all()).isEqualTo(KnownLabels.all().stream().flatMap(label -> label.setting().stream()).toList());
  }
}
