package io.swarmd.model.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.CharRange;
import net.jqwik.api.constraints.Chars;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RouteOptionsTest {

  @Property
  void headerValueStaysText(@ForAll @CharRange(from = ' ', to = '~') @Chars({'"', '\\', ',', ' '}) String value) {
    List<Route> routes = Route.parseAll("a.test response-header=" + RouteWords.quote("X-A: " + value) + " log, b.test");

    assertThat(routes).extracting(Route::host).containsExactly("a.test", "b.test");
    assertThat(routes.getFirst().options().responseHeaders()).containsExactly(new Header("X-A", value));
    assertThat(Route.parseAll(routes.getFirst().toString())).containsExactly(routes.getFirst());
  }

  /** Compose keeps the quotes of {@code - swarmd.route="..."}. */
  @Test
  void ignoresQuotesAroundTheLabel() {
    assertThat(Route.parseAll("\"a.test plain, b.test\"")).hasToString("[a.test plain, b.test]");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      a.test response-header="A: b | a double quote is not closed
      a.test response-header=A: b | 'b' is not one of
      a.test response-header=A | write "NAME: VALUE"
      a.test response-header="A B: c" | is not a header name
      a.test response-header=A:\u00fc | printable ASCII
      a.test response-header=A:LONG | at most 4096 bytes
      a.test request-header=Content-Length:0 | cannot be set
      a.test request-header=A:1 request-header=a:2 | listed twice
      a.test allow= | not an address or subnet
      a.test allow=10.0.0.0/8,192.168.0.0/16 | repeat allow=
      a.test/admin allow=10.0.0.0/8 | allow= protects whole hosts only
      a.test plain hsts | cannot have hsts
      a.test response-header="A: b"log | after its closing quote
      """)
  void rejectsInvalidOption(String label, String message) {
    assertThatThrownBy(() -> Route.parseAll(label.replace("LONG", "x".repeat(5000))))
        .isInstanceOf(IllegalArgumentException.class).hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({"'{SSHA}mKVD6hreJ59IoaTixveowdbFQiEabcde', 1", "mysecretwords, 2"})
  void storedHashIsNoPassword(String password, int logins) {
    assertThat(Passwords.read(("bob:tea\nann:" + password).getBytes(StandardCharsets.UTF_8)).logins()).hasSize(logins);
  }

  @ParameterizedTest
  @ValueSource(strings = {"$apr1$LJqgzUfl", "$2y$31$xnhBHCog9LOyHGN7RPxdT.8qnGZ5nIr6ZjZxvzeqIrc8Sa1DwYgvq"})
  void rejectsTruncatedOrExpensiveHash(String hash) {
    assertThatThrownBy(() -> Passwords.read(("ann:" + hash).getBytes(StandardCharsets.UTF_8)))
        .hasMessageStartingWith("has an invalid hash in line 1");
  }
}
