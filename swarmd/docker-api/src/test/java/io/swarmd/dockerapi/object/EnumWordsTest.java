package io.swarmd.dockerapi.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.dockerapi.shape.BodyFault;
import io.swarmd.dockerapi.shape.Shape;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Enum values in requests, and their defaults, mean the same as in Docker Engine. */
class EnumWordsTest {

  private static JsonNode json(String text) throws Exception {
    return new JsonMapper().readTree(text.replace('\'', '"'));
  }

  private static JsonNode service(String parts) throws Exception {
    return json("{'TaskTemplate':{'ContainerSpec':{'Image':'img'}},'Mode':{'Replicated':{'Replicas':2}}," + parts + "}");
  }

  private static void assertMeans(Shape shape, JsonNode said, Message.Builder empty, String meant) throws Exception {
    TextFormat.merge(meant, empty);
    assertThat(shape.fromJson(said)).isEqualTo(empty.build());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "{'MaxAttempts':3} | condition: ANY max_attempts: 3",
      "{} | condition: ANY",
      "{'Condition':null} | condition: ANY",
      "{'Condition':''} | condition: ANY",
      "{'Condition':'none'} | condition: NONE",
      "{'Condition':'on-failure','Delay':0} | condition: ON_FAILURE delay {}"})
  void restartPolicies(String said, String meant) throws Exception {
    assertMeans(ServiceShapes.SPEC, json("{'TaskTemplate':{'ContainerSpec':{'Image':'img'},'RestartPolicy':" + said
        + "},'Mode':{'Global':{}}}"), ServiceSpec.newBuilder(),
        "task { container { image: 'img' } restart { " + meant + " } } global {}");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "'EndpointSpec':{} | endpoint {}",
      "'EndpointSpec':{'Mode':'dnsrr'} | endpoint { mode: DNSRR }",
      "'EndpointSpec':{'Ports':[{'Protocol':'UDP','PublishMode':'Host'}]} "
          + "| endpoint { ports { protocol: UDP publish_mode: HOST } }",
      "'EndpointSpec':{'Ports':[{'Protocol':'','PublishMode':''},{}]} | endpoint { ports {} ports {} }",
      "'UpdateConfig':{'Parallelism':1} | update { parallelism: 1 }",
      "'RollbackConfig':{'FailureAction':'continue','Order':'start-first'} "
          + "| rollback { failure_action: CONTINUE order: START_FIRST }"})
  void services(String said, String meant) throws Exception {
    assertMeans(ServiceShapes.SPEC, service(said), ServiceSpec.newBuilder(),
        "task { container { image: 'img' } } replicated { replicas: 2 } " + meant);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "'Isolation':'HyperV' | isolation: ISOLATION_HYPERV",
      "'Isolation':null | isolation: ISOLATION_DEFAULT",
      "'Mounts':[{'Type':'TMPFS'},{}] | mounts { type: TMPFS } mounts { type: BIND }",
      "'Mounts':[{'BindOptions':{}},{'BindOptions':{'Propagation':''}}] | mounts {} mounts {}",
      "'Mounts':[{'BindOptions':{'Propagation':'rprivate'}}] | mounts { bind_options { propagation: RPRIVATE } }",
      "'Mounts':[{'BindOptions':{'Propagation':'RShared'}}] | mounts { bind_options { propagation: RSHARED } }",
      "'Mounts':[{'BindOptions':{'NonRecursive':true}}] | mounts { bind_options { nonrecursive: true } }",
      "'Privileges':{'Seccomp':{},'AppArmor':{'Mode':'disabled'}} "
          + "| privileges { seccomp { mode: DEFAULT } apparmor { mode: DISABLED } }",
      "'Init':false | init { value: false }",
      "'Init':null | isolation: ISOLATION_DEFAULT"})
  void containers(String said, String meant) throws Exception {
    assertMeans(ServiceShapes.SPEC, json("{'TaskTemplate':{'ContainerSpec':{" + said + "}},'Mode':{'Global':{}}}"),
        ServiceSpec.newBuilder(), "task { container { " + meant + " } } global {}");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "'Mode':{} | replicated { replicas: 1 }",
      "'Mode':null | replicated { replicas: 1 }",
      "'Mode':{'Replicated':{}} | replicated { replicas: 1 }",
      "'Mode':{'Replicated':{'Replicas':0}} | replicated { replicas: 0 }",
      "'Mode':{'ReplicatedJob':{}} | replicated_job { max_concurrent: 1 total_completions: 1 }",
      "'Mode':{'ReplicatedJob':{'MaxConcurrent':0,'TotalCompletions':4}} | replicated_job { total_completions: 4 }"})
  void modes(String said, String meant) throws Exception {
    assertMeans(ServiceShapes.SPEC, json("{'TaskTemplate':{'ContainerSpec':{}}," + said + "}"), ServiceSpec.newBuilder(),
        "task { container {} } " + meant);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "'EndpointSpec':{'Ports':[{},{'Protocol':'quic'}]} | invalid EndpointSpec.Ports[1].Protocol: \"quic\" is not one of tcp, "
          + "udp, sctp",
      "'EndpointSpec':{'Ports':[{'PublishMode':'all'}]} | invalid EndpointSpec.Ports[0].PublishMode: \"all\" is not one of "
          + "ingress, host",
      "'EndpointSpec':{'Mode':'VIP'} | invalid resolution mode: \"VIP\"",
      "'UpdateConfig':{'FailureAction':'Pause'} | unrecognized update failure action Pause",
      "'UpdateConfig':{'Order':'stop_first'} | unrecognized update order stop_first",
      "'TaskTemplate':{'RestartPolicy':{'Condition':'Any'}} | invalid RestartCondition: \"Any\"",
      "'TaskTemplate':{'ContainerSpec':{'Isolation':'full'}} | invalid TaskTemplate.ContainerSpec.Isolation: \"full\" is not "
          + "one of default, process, hyperv",
      "'TaskTemplate':{'ContainerSpec':{'Mounts':[{'Type':'disk'}]}} | invalid MountType: \"disk\"",
      "'TaskTemplate':{'ContainerSpec':{'Mounts':[{'BindOptions':{'Propagation':'x'}}]}} "
          + "| invalid MountPropagation: \"x\"",
      "'TaskTemplate':{'ContainerSpec':{'Privileges':{'Seccomp':{'Mode':'off'}}}} | invalid Seccomp mode: \"off\"",
      "'TaskTemplate':{'ContainerSpec':{'Privileges':{'AppArmor':{'Mode':'off'}}}} | invalid AppArmor mode: \"off\""})
  void unknownValuesAreRejected(String said, String message) {
    assertThatThrownBy(() -> ServiceShapes.SPEC.fromJson(json("{" + said + "}"))).isInstanceOf(BodyFault.class)
        .hasMessage(message);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "{'Role':'Manager','Availability':'DRAIN'} | desired_role: MANAGER availability: DRAIN",
      "{'Role':'worker','Availability':'active'} | desired_role: WORKER"})
  void nodes(String said, String meant) throws Exception {
    assertMeans(NodeShapes.SPEC, json(said), NodeSpec.newBuilder(), meant);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "{'CAConfig':{'ExternalCAs':[{'Protocol':'CFSSL'}]}} | ca_config { external_cas {} }"})
  void clusters(String said, String meant) throws Exception {
    assertMeans(ClusterShapes.SPEC, json(said), ClusterSpec.newBuilder(), meant);
  }
}
