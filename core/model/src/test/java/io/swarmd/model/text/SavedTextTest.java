package io.swarmd.model.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SavedTextTest {

  private static final String TEXT = "MODE=fast\nPLACE=Zürich €\n";

  static Stream<byte[]> savedInAnotherWay() {
    return Stream.of(
        TEXT.getBytes(StandardCharsets.UTF_8),
        ("\ufeff" + TEXT).getBytes(StandardCharsets.UTF_8),
        ("\ufeff" + TEXT).getBytes(StandardCharsets.UTF_16LE),
        ("\ufeff" + TEXT).getBytes(StandardCharsets.UTF_16BE),
        TEXT.getBytes(StandardCharsets.UTF_16LE),
        TEXT.getBytes(StandardCharsets.UTF_16BE));
  }

  @ParameterizedTest
  @MethodSource("savedInAnotherWay")
  void textMeansTheSameHoweverItWasSaved(byte[] file) {
    assertThat(SavedText.of(file)).isEqualTo(TEXT);
    assertThat(new String(SavedText.inUtf8(file), StandardCharsets.UTF_8)).isEqualTo(TEXT);
  }

  @Test
  void rejectsInvalidTextWithLineNumber() {
    assertThatThrownBy(() -> SavedText.of(TEXT.getBytes(Charset.forName("windows-1252"))))
        .hasMessage("is not text in UTF-8 (line 2): save it as UTF-8");
    assertThatThrownBy(() -> SavedText.of("a\nb\nc\0d\n".getBytes(StandardCharsets.UTF_8)))
        .hasMessage("is not text in UTF-8 (line 3): save it as UTF-8");
    assertThatThrownBy(() -> SavedText.of(new byte[] {(byte) 0xff, (byte) 0xfe, 'a', 0, 'b'}))
        .hasMessage("is not text in UTF-8 (line 1): save it as UTF-8");
  }

  @Test
  void shortFilesAreReadAsTheyAre() {
    for (String text : new String[] {"", "a", "ab", "abc"}) {
      assertThat(SavedText.of(text.getBytes(StandardCharsets.UTF_8))).isEqualTo(text);
    }
  }
}
