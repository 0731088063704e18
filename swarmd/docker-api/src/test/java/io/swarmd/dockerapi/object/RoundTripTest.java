package io.swarmd.dockerapi.object;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.PlacementPreference;
import io.swarmd.api.ReplicatedService;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.SpreadOver;
import io.swarmd.dockerapi.http.ApiVersion;
import io.swarmd.dockerapi.shape.BodyFault;
import io.swarmd.dockerapi.shape.FieldLocation;
import io.swarmd.dockerapi.shape.Shape;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Clients write back what they read: whatever spec the cluster has, reading its JSON and writing it again gives the same JSON.
 */
@Tag("longer")
class RoundTripTest {

  private static final int DEEPEST = 8;
  private static final String REFUSALS = "mismatched Runtime.*|invalid (Config|CredentialSpec|Resources|Runtime|TaskSpec).*"
      + "|services of the runtime.*|invalid root certificates: .*";
  private static final JsonMapper MAPPER = new JsonMapper();

  private record Kind(Message empty, Shape shape) {}

  private static final List<Kind> KINDS = List.of(
      new Kind(ServiceSpec.getDefaultInstance(), ServiceShapes.SPEC),
      new Kind(NodeSpec.getDefaultInstance(), NodeShapes.SPEC),
      new Kind(SecretSpec.getDefaultInstance(), DependencyShapes.SECRET_SPEC),
      new Kind(ConfigSpec.getDefaultInstance(), DependencyShapes.CONFIG_SPEC),
      new Kind(ClusterSpec.getDefaultInstance(), ClusterShapes.SPEC));

  @Property(tries = 300)
  void writtenSpecIsReadBackEqually(@ForAll long seed) throws Exception {
    Random chance = new Random(seed);
    for (Kind kind : KINDS) {
      JsonNode shown = overTheWire(kind.shape().toJson(withMode(any(kind.empty(), chance, 0))));
      try {
        assertThat(overTheWire(kind.shape().toJson(kind.shape().fromJson(shown)))).isEqualTo(shown);
      } catch (BodyFault refused) {
        assertThat(refused).hasMessageMatching(REFUSALS);
      }
    }
  }

  /** Fields that a client's version does not have stay, whoever set them. */
  @Property(tries = 300)
  void unknownFieldsOfOldClientsStay(@ForAll long seed) throws Exception {
    Random chance = new Random(seed);
    for (int minor = ApiVersion.OLDEST.minor(); minor <= ApiVersion.NEWEST.minor(); minor++) {
      NodeSpec node = (NodeSpec) StoredSpecs.any(NodeSpec.getDefaultInstance(), chance, chance.nextBoolean());
      assertThat(NodeShapes.SPEC.onto(node, overTheWire(NodeShapes.SPEC.toJson(node)), FieldLocation.body(minor)))
          .isEqualTo(node);
      ClusterSpec cluster = withoutRoot((ClusterSpec) StoredSpecs.any(ClusterSpec.getDefaultInstance(), chance,
          chance.nextBoolean()));
      assertThat(ClusterShapes.SPEC.onto(cluster, overTheWire(ClusterShapes.SPEC.toJson(cluster)), FieldLocation.body(minor)))
          .isEqualTo(cluster);
    }
  }

  /** As managers return it. */
  private static ClusterSpec withoutRoot(ClusterSpec spec) {
    return !spec.hasCaConfig() ? spec : spec.toBuilder()
        .setCaConfig(spec.getCaConfig().toBuilder().clearSigningCaCert().clearSigningCaKey()).build();
  }

  /** Every stored service has a mode. */
  private static Message withMode(Message spec) {
    return spec instanceof ServiceSpec service && service.getModeCase() == ServiceSpec.ModeCase.MODE_NOT_SET
        ? service.toBuilder().setReplicated(ReplicatedService.getDefaultInstance()).build() : spec;
  }

  private static JsonNode overTheWire(JsonNode json) throws Exception {
    return MAPPER.readTree(json.toString());
  }

  /** Creates a message with random fields and values. */
  private static Message any(Message empty, Random chance, int depth) {
    Message.Builder builder = empty.newBuilderForType();
    for (FieldDescriptor field : empty.getDescriptorForType().getFields()) {
      if (field.isMapField() || depth > DEEPEST || chance.nextBoolean()) {
        continue;
      }
      if (field.isRepeated()) {
        for (int count = chance.nextInt(3); count > 0; count--) {
          builder.addRepeatedField(field, value(builder, field, chance, depth));
        }
      } else {
        builder.setField(field, value(builder, field, chance, depth));
      }
    }
    return builder.build();
  }

  private static Object value(Message.Builder builder, FieldDescriptor field, Random chance, int depth) {
    return switch (field.getJavaType()) {
      case INT -> chance.nextInt(1 << 20);
      case LONG -> chance.nextLong(1L << 60);
      case FLOAT -> chance.nextInt(100) / 4f;
      case DOUBLE -> chance.nextInt(100) / 4d;
      case BOOLEAN -> chance.nextBoolean();
      // Options of tmpfs mounts are JSON in a text field.
      case STRING -> field.getName().equals("options") ? "[[\"a\",\"b\"]]" : "text " + chance.nextInt(1000) + " ü\"<";
      case BYTE_STRING -> ByteString.copyFromUtf8("bytes " + chance.nextInt(1000));
      case ENUM -> field.getEnumType().getValues().get(chance.nextInt(field.getEnumType().getValues().size()));
      case MESSAGE -> {
        Message empty = builder.newBuilderForField(field).build();
        yield switch (empty) {
          case Duration span -> Duration.newBuilder().setSeconds(chance.nextInt(100_000)).setNanos(chance.nextInt(1000))
              .build();
          // Unknown preferences are removed on purpose, so one of a known kind is needed.
          case PlacementPreference preference -> preference.toBuilder().setSpread(SpreadOver.newBuilder()
              .setSpreadDescriptor("node.labels.zone")).build();
          default -> any(empty, chance, depth + 1);
        };
      }
    };
  }
}
