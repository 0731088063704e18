package io.swarmd.model.certificate;

import static io.swarmd.model.certificate.Samples.CERTIFICATE;
import static io.swarmd.model.certificate.Samples.KEY;
import static io.swarmd.model.certificate.Samples.bytes;
import static io.swarmd.model.certificate.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class CertificateTextTest {

  private static final String REMEDY = ": nothing was stored; pass certificates only";

  static Stream<Arguments> refused() {
    byte[] padded = Arrays.copyOf(Samples.content(), Samples.content().length + 32);
    return Stream.of(
        Arguments.of(CERTIFICATE + KEY, "a private key"),
        Arguments.of(KEY + CERTIFICATE, "a private key"),
        Arguments.of(KEY, "a private key"),
        Arguments.of("\u00ef\u00bb\u00bf" + KEY.replace("\n", "\r\n") + CERTIFICATE, "a private key"),
        Arguments.of(CERTIFICATE + Samples.key("EC PRIVATE KEY"), "a private key"),
        Arguments.of(CERTIFICATE + Samples.key("ENCRYPTED PRIVATE KEY"), "a private key"),
        Arguments.of(CERTIFICATE + KEY.substring(0, 100), "a private key"),
        Arguments.of(CERTIFICATE + KEY.substring(1), "a private key"),
        Arguments.of(CERTIFICATE.replaceFirst("-----END[^\n]*\n", "") + KEY, "a private key"),
        Arguments.of("junk " + KEY + CERTIFICATE, "a private key"),
        Arguments.of(CERTIFICATE + Samples.key("CERTIFICATE"), "a malformed certificate"),
        Arguments.of(Samples.block("CERTIFICATE", padded), "a malformed certificate"),
        Arguments.of(CERTIFICATE + Samples.block("DH PARAMETERS", new byte[9]),
            "a block \"DH PARAMETERS\" that is not a certificate"),
        Arguments.of(CERTIFICATE + Samples.block("odd\tlabel", new byte[9]),
            "a block of an unknown kind that is not a certificate"),
        Arguments.of(CERTIFICATE + CERTIFICATE.substring(0, 200),
            "a block \"CERTIFICATE\" that is incomplete or damaged"),
        Arguments.of(CERTIFICATE + "MIGHAgEAMBMGByqGSM49AgEG\n", "unexpected data after the last certificate"),
        Arguments.of(CERTIFICATE + "MIGHAgEAMBMGByqGSM49Ag==\n", "unexpected data after the last certificate"),
        Arguments.of(text((CERTIFICATE + KEY).getBytes(StandardCharsets.UTF_16LE)), "a private key"),
        Arguments.of("\0\1" + CERTIFICATE, "binary data"));
  }

  @ParameterizedTest
  @MethodSource("refused")
  void rejectsAndNamesNonCertificates(String given, String what) {
    assertThatThrownBy(() -> CertificateText.require(bytes(given))).isInstanceOf(IllegalArgumentException.class)
        .hasMessage("holds " + what + REMEDY);
  }

  static Stream<String> taken() {
    return Stream.of(
        CERTIFICATE,
        CERTIFICATE.strip(),
        "\n\n" + CERTIFICATE + "\n\n",
        CERTIFICATE.replace("\n", "\r\n"),
        "\u00ef\u00bb\u00bf" + CERTIFICATE,
        CERTIFICATE.replace("-----\nMII", "-----\nkept: by a tool\n\nMII"),
        "subject=CN = sample root\nissuer=CN = sample root\n" + CERTIFICATE,
        "Bag Attributes\n    localKeyID: 70 C7 85 1C \n" + CERTIFICATE + "# the end\n",
        "Certificate:\n    Data:\n        Version: 3 (0x2)\n            7c:4a:7b\n" + CERTIFICATE,
        CERTIFICATE + "subject=CN = sample root\n");
  }

  @ParameterizedTest
  @MethodSource("taken")
  void dropsSurroundingComments(String given) {
    assertThat(text(CertificateText.require(bytes(given)))).isEqualTo(CERTIFICATE);
    assertThat(text(CertificateText.require(bytes(given + "\n" + given)))).isEqualTo(CERTIFICATE + CERTIFICATE);
    assertThat(text(CertificateText.publicPart(bytes(given)))).as("its digest is in join tokens").isEqualTo(given);
  }

  @Test
  void textOfWindowsIsReadAndNeverKept() {
    byte[] given = ("\ufeff" + CERTIFICATE.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_16LE);
    assertThat(text(CertificateText.require(given))).isEqualTo(CERTIFICATE);
    assertThat(text(CertificateText.publicPart(given))).as("a note in it could be anything").isEqualTo(CERTIFICATE);
  }

  @Test
  void acceptsSingleDerCertificate() {
    byte[] bare = Samples.content();
    assertThat(text(CertificateText.require(bare))).isEqualTo(CERTIFICATE);
    assertThatThrownBy(() -> CertificateText.require(Arrays.copyOf(bare, bare.length + 32)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void returnsEmptyWithoutCertificates() {
    for (String given : List.of("", "x", "no PEM text\n")) {
      assertThat(CertificateText.require(bytes(given))).isEmpty();
    }
  }

  @Test
  void showsOnlyCertificatesOfStoredText() {
    ByteString clean = ByteString.copyFromUtf8(CERTIFICATE);
    assertThat(CertificateText.publicPart(clean)).isSameAs(clean);
    assertThat(CertificateText.publicPart(ByteString.copyFromUtf8(CERTIFICATE + KEY))).isEqualTo(clean);
    assertThat(CertificateText.publicPart(ByteString.copyFromUtf8(KEY))).isEmpty();
    assertThat(CertificateText.containsKey(bytes(CERTIFICATE + KEY))).isTrue();
    assertThat(CertificateText.containsKey(bytes(CERTIFICATE))).isFalse();
  }

  @Provide
  Arbitrary<String> mixtures() {
    return Arbitraries.of(CERTIFICATE, KEY, KEY.substring(0, 90), CERTIFICATE.substring(0, 200), "subject=CN = x\n",
        "\r\n", "-----BEGIN ", "-----END CERTIFICATE-----\n", "text", "\0").list().ofMaxSize(8)
        .map(pieces -> String.join("", pieces));
  }

  /** From any mixture of text, only complete certificates are returned, and never the content of a key. */
  @Property(tries = 2000)
  void nothingButCertificatesComesOut(@ForAll("mixtures") String given) {
    String secret = KEY.lines().skip(1).findFirst().orElseThrow();
    assertThat(text(CertificateText.extract(bytes(given))).replace(CERTIFICATE, "")).isEmpty();
    assertThat(text(CertificateText.publicPart(bytes(given)))).doesNotContain(secret);
    try {
      assertThat(text(CertificateText.require(bytes(given))).replace(CERTIFICATE, "")).isEmpty();
      assertThat(given).doesNotContain(secret);
    } catch (IllegalArgumentException refused) {
      assertThat(refused.getMessage()).startsWith("holds ").endsWith(REMEDY).doesNotContain(secret);
    }
  }
}
