package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateSecretRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.model.expansion.SecretVariables;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The label that gives secrets to tasks as variables. */
class SecretVariablesTest {

  private static final String WRONG = "label swarmd.secret-env: ";

  private final ControlFixture control = new ControlFixture();

  @AfterEach
  void close() {
    control.close();
  }

  private Secret secret(String name, String data) {
    SecretSpec.Builder spec = SecretSpec.newBuilder().setData(ByteString.copyFromUtf8(data));
    spec.getAnnotationsBuilder().setName(name);
    return control.call(stub -> stub.createSecret(CreateSecretRequest.newBuilder().setSpec(spec).build())).getSecret();
  }

  private static UpdateSecretRequest change(Secret secret, String data) {
    return UpdateSecretRequest.newBuilder().setSecretId(secret.getId()).setSecretVersion(secret.getMeta().getVersion())
        .setSpec(secret.getSpec().toBuilder().setData(ByteString.copyFromUtf8(data))).build();
  }

  private static CreateServiceRequest request(String label) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("shop_db").putLabels("com.docker.stack.namespace", "shop")
        .putLabels(SecretVariables.LABEL, label);
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage("postgres");
    return CreateServiceRequest.newBuilder().setSpec(spec).build();
  }

  private Service create(String label) {
    return control.call(stub -> stub.createService(request(label))).getService();
  }

  private Service update(Service service, ServiceSpec spec) {
    return control.call(stub -> stub.updateService(UpdateServiceRequest.newBuilder().setServiceId(service.getId())
        .setServiceVersion(service.getMeta().getVersion()).setSpec(spec).build())).getService();
  }

  private static List<String> references(Service service) {
    return service.getSpec().getTask().getContainer().getSecretsList().stream()
        .map(secret -> secret.getFile().getName() + " " + secret.getSecretId()).toList();
  }

  @Test
  void theSecretOfTheStackComesBeforeOneWithThePlainName() {
    secret("password", "of nobody");
    String own = secret("shop_password", "hush").getId();
    String shared = secret("key", "hush").getId();
    Service service = create("\uFEFFPW = password,\r\n KEY=key,");
    assertThat(references(service)).containsExactly("env:KEY " + shared, "env:PW " + own);
    assertThat(service.toString()).doesNotContain("hush");
  }

  @Test
  void aDeployTakesNewDataAndAnotherUpdateDoesNot() {
    Secret old = secret("shop_password", "hush");
    Service service = create("PW=password");
    String changed = control.call(stub -> stub.updateSecret(change(old, "quiet"))).getSecret().getId();
    service = update(service, service.getSpec());
    assertThat(references(service)).containsExactly("env:PW " + old.getId());
    assertThat(references(update(service, request("PW=password").getSpec()))).containsExactly("env:PW " + changed);
  }

  @Test
  void secretIsInUseUntilLabelIsRemoved() {
    RemoveSecretRequest removal = RemoveSecretRequest.newBuilder().setSecretId(secret("password", "hush").getId()).build();
    Service service = create("PW=password");
    control.refused(Code.INVALID_ARGUMENT, "secret 'password' is in use by the following service: shop_db",
        stub -> stub.removeSecret(removal));
    ServiceSpec.Builder without = service.getSpec().toBuilder();
    without.getAnnotationsBuilder().removeLabels(SecretVariables.LABEL);
    assertThat(references(update(service, without.build()))).isEmpty();
  }

  @Test
  void rejectsInvalidLabels() {
    secret("binary", "a\0b");
    Map.of("PW=none", "secret not found for PW: shop_none or none",
        "PW", "PW needs the name of a secret, as in PW=db_password",
        "PW=the value!", "PW needs the name of a secret, as in PW=db_password",
        "A=binary,A=binary", "A is listed twice",
        "A;B=binary", "'A;B' is not a variable name: use letters, digits and _, as in DB_PASSWORD=db_password",
        "PW=binary", "secret binary has a NUL byte, so it cannot be the variable PW: give it as a file")
        .forEach((label, why) -> control.refused(Code.INVALID_ARGUMENT, WRONG + why, stub -> stub.createService(request(label))));
  }

  @Test
  void rejectsInvalidVariableDataWhileInUse() {
    Secret secret = secret("password", "hush");
    create("PW=password");
    control.refused(Code.INVALID_ARGUMENT,
        "service shop_db: " + WRONG + "secret password is larger than 127 KiB, so it cannot be the variable PW: "
            + "give it as a file",
        stub -> stub.updateSecret(change(secret, "x".repeat(128 << 10))));
  }

  @Test
  void stripsOnlyEditorArtifacts() {
    assertThat(SecretVariables.value("A", "a", ByteString.copyFromUtf8("\uFEFF one\r\ntwo \r\n\n"))).isEqualTo(" one\r\ntwo ");
  }
}
