package io.swarmd.controlapi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.swarmd.api.Cluster;
import io.swarmd.controlapi.cluster.Clusters.Redaction;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class RedactionTest {

  private static final ByteString KEY = ByteString.copyFromUtf8("a key");

  /** A cluster of a later release, with an unknown field in each message that contains keys. */
  private static Cluster ofLaterRelease() {
    UnknownFieldSet added = UnknownFieldSet.newBuilder()
        .addField(1000, UnknownFieldSet.Field.newBuilder().addLengthDelimited(KEY).build()).build();
    Cluster.Builder cluster = Cluster.newBuilder().setId("c").setUnknownFields(added);
    cluster.getSpecBuilder().setUnknownFields(added).getCaConfigBuilder()
        .setSigningCaKey(KEY).setForceRotate(3).setUnknownFields(added);
    cluster.getRootCaBuilder().setCaKey(KEY).setCaCertHash("sha256:0").setUnknownFields(added)
        .getRootRotationBuilder().setCaKey(KEY).setUnknownFields(added);
    return cluster.build();
  }

  @Test
  void unlistedFieldsAreHidden() {
    Cluster shown = Redaction.of(ofLaterRelease());

    assertThat(new String(shown.toByteArray(), StandardCharsets.ISO_8859_1)).doesNotContain(KEY.toStringUtf8());
    assertThat(shown.getSpec().getCaConfig().getForceRotate()).isEqualTo(3);
    assertThat(shown.getRootCa().getCaCertHash()).isEqualTo("sha256:0");
  }

  /** Clients that update a cluster send back the spec that they read, so it must be complete. */
  @Test
  void specIsCompleteExceptSigningCertificateAndKey() {
    Cluster.Builder cluster = Cluster.newBuilder();
    fill(cluster.getSpecBuilder());

    Cluster shown = Redaction.of(cluster.build());

    cluster.getSpecBuilder().getCaConfigBuilder().clearSigningCaKey().clearSigningCaCert();
    assertThat(shown.getSpec()).isEqualTo(cluster.getSpec());
  }

  /** Sets all numbers and messages, so that missing ones are noticed. */
  private static void fill(Message.Builder message) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.isRepeated()) {
        continue;
      }
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        Message.Builder member = message.newBuilderForField(field);
        fill(member);
        message.setField(field, member.build());
      } else if (field.getJavaType() == FieldDescriptor.JavaType.LONG) {
        message.setField(field, 7L);
      }
    }
  }
}
