package io.swarmd.dockerapi.shape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.BoolValue;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Resources;
import io.swarmd.api.UpdateConfig;
import org.junit.jupiter.api.Test;

class ShapeTest {

  private static final Shape CONTAINER = Shape.of(ContainerSpec.getDefaultInstance())
      .field("Image", "image").field("Args", "args").always("Labels", "labels").field("Init", "init")
      .field("StopGracePeriod", "stop_grace_period").build();
  private static final Shape UPDATE = Shape.of(UpdateConfig.getDefaultInstance())
      .always("Parallelism", "parallelism")
      .always("Order", "order", Words.of(UpdateConfig.UpdateOrder.getDescriptor()).dashed()
          .refusing("no order \"%s\"")).build();

  private static JsonNode json(String text) throws Exception {
    return new JsonMapper().readTree(text.replace('\'', '"'));
  }

  /** Writes and parses the JSON, since parsed numbers have other node types than created ones. */
  private static JsonNode shown(Shape shape, Message message) throws Exception {
    return json(shape.toJson(message).toString());
  }

  @Test
  void messageRoundTrips() throws Exception {
    ContainerSpec spec = ContainerSpec.newBuilder().setImage("web").addArgs("a").addArgs("b").putLabels("z", "1")
        .putLabels("a", "").setInit(BoolValue.of(false)).setStopGracePeriod(Duration.newBuilder().setSeconds(2)).build();
    JsonNode shown = shown(CONTAINER, spec);
    assertThat(shown).isEqualTo(json("{'Image':'web','Args':['a','b'],'Labels':{'a':'','z':'1'},'Init':false,"
        + "'StopGracePeriod':2000000000}"));
    assertThat(CONTAINER.fromJson(shown)).isEqualTo(spec);
  }

  @Test
  void emptyFieldsAreOmittedUnlessAlwaysShown() throws Exception {
    assertThat(shown(CONTAINER, ContainerSpec.getDefaultInstance())).isEqualTo(json("{'Labels':{}}"));
    assertThat(shown(UPDATE, UpdateConfig.getDefaultInstance()))
        .isEqualTo(json("{'Parallelism':0,'Order':'stop-first'}"));
  }

  @Test
  void otherCaseNullAndUnknownMembersAreAccepted() throws Exception {
    assertThat(CONTAINER.fromJson(json("{'image':'web','Args':null,'More':{'a':1}}")))
        .isEqualTo(ContainerSpec.newBuilder().setImage("web").build());
  }

  @Test
  void errorsSayWhatIsExpected() {
    assertThatThrownBy(() -> CONTAINER.fromJson(json("{'Image':1}"))).hasMessage("invalid JSON: Image must be a string");
    assertThatThrownBy(() -> CONTAINER.fromJson(json("{'Args':['a',2]}"))).hasMessage("invalid JSON: Args[1] must be a string");
    assertThatThrownBy(() -> CONTAINER.fromJson(json("{'Labels':[]}"))).hasMessage("invalid JSON: Labels must be an object");
    assertThatThrownBy(() -> UPDATE.fromJson(json("{'Parallelism':-1}")))
        .hasMessage("invalid JSON: Parallelism must be from 0 to 18446744073709551615");
    assertThatThrownBy(() -> UPDATE.fromJson(json("{'Order':'first'}"))).hasMessage("no order \"first\"");
  }

  @Test
  void nestedMessageCanBeFlattened() throws Exception {
    Shape annotations = Shape.of(Annotations.getDefaultInstance()).field("Name", "name").build();
    Shape service = Shape.of(io.swarmd.api.ServiceSpec.getDefaultInstance()).flat("annotations", annotations).build();
    io.swarmd.api.ServiceSpec spec = io.swarmd.api.ServiceSpec.newBuilder()
        .setAnnotations(Annotations.newBuilder().setName("web")).build();
    assertThat(shown(service, spec)).isEqualTo(json("{'Name':'web'}"));
    assertThat(service.fromJson(json("{'Name':'web'}"))).isEqualTo(spec);
  }

  @Test
  void largeNumbersKeepTheirPrecision() throws Exception {
    Shape resources = Shape.of(Resources.getDefaultInstance()).field("MemoryBytes", "memory_bytes").build();
    long bytes = (1L << 53) + 1;
    assertThat(resources.fromJson(json("{'MemoryBytes':" + bytes + "}")))
        .isEqualTo(Resources.newBuilder().setMemoryBytes(bytes).build());
  }
}
