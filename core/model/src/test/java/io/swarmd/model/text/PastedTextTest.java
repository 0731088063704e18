package io.swarmd.model.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PastedTextTest {

  private static final String ADDRESS = "10.0.0.1:4242";
  private static final String TOKEN = "SWMTKN-1-abc-def";

  @ParameterizedTest
  @ValueSource(strings = {ADDRESS, ADDRESS + "\r", " \t" + ADDRESS + "\r\n", "\"" + ADDRESS + "\"", "' " + ADDRESS + " '",
      "\u201c" + ADDRESS + "\u201d", "\ufeff" + ADDRESS + "\u00a0\u200b", "\u001b[200~" + ADDRESS + "\u001b[201~",
      "\"" + ADDRESS})
  void trimsSurroundingCharacters(String pasted) {
    assertThat(PastedText.trimmed(pasted)).isEqualTo(ADDRESS);
  }

  @ParameterizedTest
  @ValueSource(strings = {TOKEN, "'" + TOKEN + "'\r\n", "SWMTKN-1-\r\n  abc-def", "SWMTKN-1-abc -def",
      "SWMTKN\u20111\u2013abc\u2212def"})
  void aTokenHasNeitherBlanksNorLineEndsInIt(String pasted) {
    assertThat(PastedText.word(pasted)).isEqualTo(TOKEN);
  }

  @Test
  void keepsInnerCharacters() {
    assertThat(PastedText.trimmed("\"protocol=cfssl\",\"url=https://ca/a,b\""))
        .isEqualTo("\"protocol=cfssl\",\"url=https://ca/a,b\"");
    assertThat(PastedText.trimmed("two words")).isEqualTo("two words");
    assertThat(PastedText.trimmed("")).isEmpty();
  }

  @Test
  void messagesEscapeControlCharacters() {
    assertThat(VisibleText.value("a\r\nb\t\u001b[31mé\u200b😀")).isEqualTo("a\\r\\nb\\t\\u001b[31mé\\u200b😀");
    assertThat(VisibleText.message("one\n\ttwo\r")).isEqualTo("one\n\ttwo\\r");
    assertThat(VisibleText.value("\udb40\udc41")).as("as JSON writes it").isEqualTo("\\udb40\\udc41");
  }
}
