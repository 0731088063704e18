package io.swarmd.compose.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.compose.UserFiles;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as people save them. */
class TextFileTest {

  private static final String TEXT = "services:\n  a:\n    image: größe\n";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void encodingsWithAndWithoutByteOrderMark(String encoding) {
    Charset charset = Charset.forName(encoding);
    assertThat(TextFile.decode(TEXT.getBytes(charset), "x")).isEqualTo(TEXT);
    assertThat(TextFile.decode(("\uFEFF" + TEXT).getBytes(charset), "x")).isEqualTo(TEXT);
  }

  @Test
  void lineEnds() {
    assertThat(TextFile.decode("a\r\nb\rc\n".getBytes(StandardCharsets.UTF_8), "x")).isEqualTo("a\nb\nc\n");
    assertThat(TextFile.decode(new byte[0], "x")).isEmpty();
  }

  @Test
  void otherEncodingsAreRejected() {
    assertThatThrownBy(() -> TextFile.decode(TEXT.getBytes(StandardCharsets.ISO_8859_1), "compose.yaml"))
        .hasMessage("compose.yaml:3: this line is not in UTF-8: save the file as UTF-8");
  }

  @Test
  void decodesEnvFiles() {
    assertThat(UserFiles.withService("env_file: e.env")
        .file("e.env", "\uFEFFA=ä\r\nB=\"c\r\nd\"\r\n".getBytes(StandardCharsets.UTF_16LE))
        .environment()).containsEntry("A", "ä").containsEntry("B", "c\nd");
  }

  @ParameterizedTest
  @ValueSource(strings = {
    "services:\n  a:\n\u00A0\u00A0\u00A0\u00A0image: x",
    "services:\n  a:\n    image:\u00A0x",
    "services:\n  a:\n    image:\u00A0x\n    tty: true",
    "services:\n  a:\n    image: x\u00A0"})
  void pastedNonBreakingSpaces(String compose) {
    assertThat(UserFiles.with(compose).error())
        .contains("compose.yaml:3: ").contains("non-breaking space, as pasted from a web page: type a normal space instead");
  }

  @Test
  void keepsNonBreakingSpacesInStrings() {
    assertThat(UserFiles.withService("labels: {a: 5\u00A0km, b: \"\u00A0\"}").service().container().labels())
        .containsEntry("a", "5\u00A0km").containsEntry("b", "\u00A0");
  }

  @Test
  void blanksAndTabsAtTheEndOfLines() {
    assertThat(UserFiles.with("services:  \n  a: \t\n    image: x \t \n    tty: true\t# comment\n \t\n").service().image())
        .contains("x");
  }
}
