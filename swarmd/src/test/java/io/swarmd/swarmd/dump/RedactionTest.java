package io.swarmd.swarmd.dump;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.swarmd.api.CAConfig;
import io.swarmd.api.Cluster;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.Config;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Driver;
import io.swarmd.api.EncryptionKey;
import io.swarmd.api.GenericRuntimeSpec;
import io.swarmd.api.HealthConfig;
import io.swarmd.api.JoinTokens;
import io.swarmd.api.Resource;
import io.swarmd.api.RootCA;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.UserCA;
import io.swarmd.model.access.Policy;
import io.swarmd.model.visibility.VisibleFields;
import io.swarmd.store.Table;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RedactionTest {

  private static final String HIDDEN = "topsecret";
  private static final ByteString BYTES = ByteString.copyFromUtf8(HIDDEN);

  static Stream<Message> objects() {
    Driver driver = Driver.newBuilder().setName("splunk").putOptions("splunk-token", HIDDEN).build();
    Any payload = Any.newBuilder().setTypeUrl("kept").setValue(BYTES).build();
    TaskSpec task = TaskSpec.newBuilder().setContainer(ContainerSpec.newBuilder().addEnv("A=" + HIDDEN)
        .setPullOptions(ContainerSpec.PullOptions.newBuilder().setRegistryAuth(HIDDEN))).setLogDriver(driver).build();
    TaskSpec plugin = TaskSpec.newBuilder().setGeneric(GenericRuntimeSpec.newBuilder().setPayload(payload)).build();
    ServiceSpec service = ServiceSpec.newBuilder().setTask(task).build();
    EncryptionKey key = EncryptionKey.newBuilder().setKey(BYTES).build();
    return Stream.of(
        Secret.newBuilder().setId("kept").setSpec(SecretSpec.newBuilder().setData(BYTES)).build(),
        Config.newBuilder().setId("kept").setSpec(ConfigSpec.newBuilder().setData(BYTES)).build(),
        Resource.newBuilder().setId("kept").setPayload(payload).build(),
        Task.newBuilder().setId("kept").setSpec(task).build(),
        Task.newBuilder().setId("kept").setSpec(plugin).build(),
        Task.newBuilder().setId("kept").setSpec(TaskSpec.newBuilder().setContainer(ContainerSpec.newBuilder().addCommand(HIDDEN)
            .addArgs(HIDDEN).setHealthcheck(HealthConfig.newBuilder().addTest(HIDDEN))
            .putLabels("ofelia.job-exec.save.command", HIDDEN))).build(),
        Task.newBuilder().setStatus(TaskStatus.newBuilder().setErr("kept: unhealthy container: " + HIDDEN)).build(),
        Service.newBuilder().setId("kept").setSpec(service).setPreviousSpec(service).build(),
        Cluster.newBuilder().setId("kept").setRootCa(RootCA.newBuilder().setCaKey(BYTES)
                .setJoinTokens(JoinTokens.newBuilder().setManager(HIDDEN))).addUnlockKeys(key)
            .addNetworkBootstrapKeys(key).setSpec(ClusterSpec.newBuilder()
                .setCaConfig(CAConfig.newBuilder().setSigningCaKey(BYTES))).build());
  }

  @ParameterizedTest
  @MethodSource("objects")
  void nothingHiddenIsLeft(Message object) {
    assertThat(object.toString()).contains(HIDDEN);
    assertThat(Redaction.of(object).toString()).contains("kept").doesNotContain(HIDDEN);
  }

  /** Simulates a release that adds fields of each type to a secret without considering dumps. */
  @Test
  void aNewFieldIsHidden() throws DescriptorValidationException {
    Descriptor secret = FileDescriptor.buildFrom(FileDescriptorProto.newBuilder().setPackage("docker.swarmkit.v1")
        .addMessageType(DescriptorProto.newBuilder().setName("Secret")
            .addField(field("id", 1, FieldDescriptorProto.Type.TYPE_STRING))
            .addField(field("text", 2, FieldDescriptorProto.Type.TYPE_STRING))
            .addField(field("bytes", 3, FieldDescriptorProto.Type.TYPE_BYTES))
            .addField(field("texts", 4, FieldDescriptorProto.Type.TYPE_STRING)
                .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED))).build(), new FileDescriptor[0])
        .findMessageTypeByName("Secret");
    DynamicMessage object = DynamicMessage.newBuilder(secret).setField(secret.findFieldByName("id"), "kept")
        .setField(secret.findFieldByName("text"), HIDDEN).setField(secret.findFieldByName("bytes"), BYTES)
        .addRepeatedField(secret.findFieldByName("texts"), HIDDEN).build();
    assertThat(Redaction.of(object).getAllFields().values()).map(Object::toString)
        .containsExactly("kept", "REDACTED", "[REDACTED]");
  }

  private static FieldDescriptorProto.Builder field(String name, int number, FieldDescriptorProto.Type type) {
    return FieldDescriptorProto.newBuilder().setName(name).setNumber(number).setType(type);
  }

  @Test
  void everyKindOfObjectHasAListOfVisibleFields() {
    assertThat(Table.ALL).allSatisfy(table -> assertThat(VisibleFields.of(table.defaultInstance()).toByteArray()).isEmpty());
  }

  @Test
  void noDumpHasTheDigestsOfTokens() {
    AccessPolicy.Builder policy = AccessPolicy.newBuilder().addAdmins("token:ci");
    policy.addTokensBuilder().setName("ci").setSha256("ab".repeat(32));
    Resource stored = new Policy(policy.build()).toResource(Optional.empty());

    assertThat(((Resource) Lines.of(true).shown().apply(stored)).getPayload().getValue()).isEmpty();
    policy.getTokensBuilder(0).clearSha256();
    assertThat(Policy.of((Resource) Lines.of(false).shown().apply(stored)).message()).isEqualTo(policy.build());
  }

  @Test
  void noDumpHasTheUsersCa() {
    Cluster stored = Cluster.newBuilder().setId("c")
        .setUserCa(UserCA.newBuilder().setKey(ByteString.copyFromUtf8("key"))).build();
    assertThat(Lines.of(false).shown().apply(stored)).isEqualTo(Cluster.newBuilder().setId("c").build());
  }
}
