package io.swarmd.model.visibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.StringValue;
import io.swarmd.api.Cluster;
import io.swarmd.api.Object;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.problem.ProblemRules;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class VisibleFieldsTest {

  private static final String SECRET = "topsecret";

  /** Text and bytes that users of the cluster never see. */
  private static final Set<String> HIDDEN = Set.of(
      "CAConfig.signing_ca_cert", "CAConfig.signing_ca_key", "ContainerSpec.PullOptions.registry_auth",
      "EncryptionKey.key", "EncryptionKey.subsystem", "RootCA.ca_key", "RootRotation.ca_key",
      "UserCA.certificate", "UserCA.key", "UserCA.provider_digest", "SecretSpec.data",
      "VolumeClaim.identity", "VolumeClaim.move_id", "VolumeClaim.name", "VolumeClaim.node_id", "VolumeClaim.node_name",
      "VolumeClaim.obstacle", "VolumeClaim.slot", "TaskMove.old_task_id", "ContainerStatus.anonymous_volumes");

  /** If this fails for a new field, add the field to a list of {@link VisibleFields}, or to the hidden ones above. */
  @Test
  void everyTextAndBytesFieldOfStoredObjectsIsInOneList() {
    Set<String> hidden = new TreeSet<>();
    for (Descriptor message : storedMessages()) {
      message.getFields().stream()
          .filter(field -> field.getJavaType() == JavaType.STRING || field.getJavaType() == JavaType.BYTE_STRING)
          .filter(field -> !VisibleFields.isForUsers(field))
          .forEach(field -> hidden.add(VisibleFields.name(message) + "." + field.getName()));
    }
    assertThat(hidden).containsExactlyInAnyOrderElementsOf(HIDDEN);
  }

  /** A misspelt or renamed field would hide what people look for. */
  @Test
  void everyListedFieldExists() {
    Set<String> stored = new HashSet<>();
    for (Descriptor message : storedMessages()) {
      message.getFields().forEach(field -> stored.add(VisibleFields.name(message) + "." + field.getName()));
    }
    assertThat(stored).containsAll(VisibleFields.listed().toList());
  }

  private static Set<Descriptor> storedMessages() {
    Set<Descriptor> found = new HashSet<>();
    collect(Object.getDescriptor(), found);
    return found;
  }

  private static void collect(Descriptor message, Set<Descriptor> found) {
    if (found.add(message)) {
      message.getFields().stream().filter(field -> field.getJavaType() == JavaType.MESSAGE)
          .map(FieldDescriptor::getMessageType).forEach(part -> collect(part, found));
    }
  }

  @Test
  void secretsAreRemovedAndTheRestStays() {
    Service.Builder service = Service.newBuilder().setId("s1");
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("nginx").addEnv("A=1");
    Service visible = service.build();
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().getPullOptionsBuilder().setRegistryAuth(SECRET);

    assertThat(VisibleFields.of(service.build())).isEqualTo(visible);
  }

  @Test
  void keysOfTheClusterAreRemoved() {
    ByteString key = ByteString.copyFromUtf8(SECRET);
    Cluster.Builder cluster = Cluster.newBuilder().setId("c1");
    cluster.addUnlockKeysBuilder().setKey(key).setLamportTime(3);
    cluster.addNetworkBootstrapKeysBuilder().setKey(key);
    cluster.getRootCaBuilder().setCaKey(key).getJoinTokensBuilder().setWorker("SWMTKN-1");

    Cluster visible = VisibleFields.of(cluster.build());

    assertThat(visible.toString()).contains("c1", "SWMTKN-1").doesNotContain(SECRET);
    assertThat(visible.getUnlockKeysList()).isEmpty();
    assertThat(visible.getNetworkBootstrapKeysList()).isEmpty();
  }

  @Test
  void viewersGetNoOutputOfHealthChecks() {
    Task.Builder task = Task.newBuilder();
    task.getStatusBuilder().setErr("task: non-zero exit (137): dockerexec: unhealthy container: 1\n" + SECRET);
    task.getSpecBuilder().getContainerBuilder().getHealthcheckBuilder().addTest(SECRET);
    task.getLogDriverBuilder().setName("splunk").putOptions("token", SECRET);
    assertThat(VisibleFields.of(task.build())).isEqualTo(task.build());
    assertThat(VisibleFields.forViewers(task.build()).toString()).contains("(137): dockerexec: unhealthy container", "splunk")
        .doesNotContain(SECRET, "options");
  }

  @Test
  void viewersGetNoCommandFromAnError() {
    for (String error : List.of("exec: \"%s\": executable file not found in $PATH", "crun: executable file `%s` not found",
        "command \"%s\" does not exist on this node")) {
      Task.Builder task = Task.newBuilder();
      task.getStatusBuilder().setErr(error.formatted("mysql --password=" + SECRET));
      assertThat(VisibleFields.forViewers(task.build()).getStatus().getErr()).isNotEmpty().doesNotContain(SECRET);
      assertThat(VisibleFields.withoutOutput(ProblemRules.of("service", "s", "web", task.getStatus().getErr()).getText()))
          .as("for the webhook").doesNotContain(SECRET);
    }
  }

  @Test
  void onlyStoredObjectsAreKnown() {
    assertThat(VisibleFields.of(Task.getDefaultInstance())).isEqualTo(Task.getDefaultInstance());
    assertThatThrownBy(() -> VisibleFields.of(StringValue.of("text"))).hasMessageContaining("StringValue");
  }
}
