package io.swarmd.model.certificate;

import static io.swarmd.model.certificate.Samples.CERTIFICATE;
import static io.swarmd.model.certificate.Samples.KEY;
import static io.swarmd.model.certificate.Samples.bytes;
import static io.swarmd.model.certificate.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class KeyTextTest {

  static Stream<byte[]> taken() {
    return Stream.of(
        bytes(KEY),
        bytes("\n " + KEY.replace("\n", "\r\n")),
        bytes(Samples.block("EC PARAMETERS", new byte[9]) + KEY),
        bytes(CERTIFICATE + KEY + Samples.key("PRIVATE KEY")),
        bytes("\u00ef\u00bb\u00bf" + KEY),
        ("\ufeff" + KEY).getBytes(StandardCharsets.UTF_16LE));
  }

  @ParameterizedTest
  @MethodSource("taken")
  void theFirstKeyCountsHoweverTheFileWasSaved(byte[] file) {
    assertThat(text(KeyText.require(file))).isEqualTo(KEY);
  }

  @Test
  void rejectsUnusableKeyWithRemedy() {
    String headers = "BEGIN PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\n";
    for (String locked : new String[] {Samples.key("ENCRYPTED PRIVATE KEY"),
        KEY.replace("BEGIN PRIVATE KEY-----\n", headers)}) {
      assertThatThrownBy(() -> KeyText.require(bytes(locked))).hasMessage("is encrypted: " + KeyText.REMEDY);
    }
    assertThatThrownBy(() -> KeyText.require(bytes(CERTIFICATE))).hasMessage("holds no private key in PEM form");
  }
}
