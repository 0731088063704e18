package io.swarmd.model.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CommaSeparatedTest {

  @Test
  void listsAreSeparatedByCommasUnlessQuoted() {
    assertThat(CommaSeparated.parse("a,b")).containsExactly("a", "b");
    assertThat(CommaSeparated.parse("\"a,b\",c")).containsExactly("a,b", "c");
    assertThat(CommaSeparated.parse("\"say \"\"hi\"\"\"")).containsExactly("say \"hi\"");
    assertThat(CommaSeparated.parse("")).isEmpty();
  }

  @Test
  void whatIsWrittenIsReadAgain() {
    List<String> values = List.of("a", "b,c", "\"d\",e", "f=\"g\"");
    assertThat(CommaSeparated.text(values)).isEqualTo("a,\"b,c\",\"\"\"d\"\",e\",f=\"g\"");
    assertThat(CommaSeparated.parse(CommaSeparated.text(values))).isEqualTo(values);
  }
}
