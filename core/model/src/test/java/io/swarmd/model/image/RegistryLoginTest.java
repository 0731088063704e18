package io.swarmd.model.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.swarmd.api.SecretSpec;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegistryLoginTest {

  private static SecretSpec secret(String registry, String data) {
    SecretSpec.Builder secret = SecretSpec.newBuilder().setData(ByteString.copyFromUtf8(data));
    secret.getAnnotationsBuilder().setName("hub").putLabels(RegistryLogin.LABEL, registry);
    return secret.build();
  }

  private static String sent(String registry) {
    String encoded = RegistryLogin.encoded(secret(registry, "{\"username\":\"ann\",\"password\":\"hush\"}"));
    return new String(Base64.getUrlDecoder().decode(encoded), StandardCharsets.UTF_8);
  }

  @Test
  void theLoginNamesItsRegistryAsEnginesDo() {
    assertThat(sent("registry.example:5000"))
        .isEqualTo("{\"username\":\"ann\",\"password\":\"hush\",\"serveraddress\":\"registry.example:5000\"}");
    assertThat(sent("docker.io")).endsWith("\"serveraddress\":\"https://index.docker.io/v1/\"}");
    assertThat(RegistryLogin.registry(SecretSpec.getDefaultInstance())).isEmpty();
  }

  @ParameterizedTest
  @Tag("images-between-nodes-25")
  @ValueSource(strings = {"hush", "{\"password\":\"hush\"}", "{\"username\":\"ann\",\"password\":\"hush", "[\"hush\"]"})
  void aSecretWithoutALoginIsNamedAndNotQuoted(String data) {
    assertThatThrownBy(() -> RegistryLogin.encoded(secret("docker.io", data))).isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("secret hub").satisfies(failure -> assertThat(failure.toString()).doesNotContain("hush"));
  }
}
