package io.swarmd.model.constraint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Node;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.StringLength;

/** Everything that a user types is parsed, or refused with a text that names the error. */
class ConstraintPropertyTest {

  /** Texts built from the parts of constraints, valid and invalid. */
  @Provide
  Arbitrary<String> nearlyConstraints() {
    return Arbitraries.of("node.labels.", "engine.labels.", "node.ip", "node", "x", "==", "!=", "=", "!", " ", "\t", "é",
            "1", "10.0.0.0/8", "::1", ",", "a-b", "_", ".", "*", "|", "\n", "\u00a0")
        .list().ofMaxSize(8).map(parts -> String.join("", parts));
  }

  @Property
  void anyTextIsReadOrRefused(@ForAll @StringLength(max = 40) String text) {
    readOrRefused(text);
  }

  @Property(tries = 2000)
  void textsLikeConstraintsAreReadOrRefused(@ForAll("nearlyConstraints") String text) {
    readOrRefused(text);
  }

  private static void readOrRefused(String text) {
    Optional<Constraint> read = Optional.empty();
    try {
      read = Optional.of(Constraint.parse(text));
    } catch (InvalidConstraintException refused) {
      assertThat(refused.getMessage())
          .matches("(?s)key '.*' is invalid|value '.*' is invalid|constraint expected one operator from ==, !=");
    }
    read.ifPresent(constraint -> {
      assertThat(constraint.key()).isNotEmpty();
      assertThat(constraint.value()).isNotEmpty();
      assertThat(Constraint.parse(constraint.toString())).as("written and read again").isEqualTo(constraint);
      // A node without a description must not cause an exception.
      constraint.matches(Node.getDefaultInstance());
    });
  }

  /** A valid label name, operator and value. */
  private record Expression(String label, boolean equal, String value) {}

  @Provide
  Arbitrary<Expression> expressions() {
    return Combinators.combine(
        Arbitraries.strings().withCharRange('a', 'z').withChars("0123456789._-").ofMinLength(1).ofMaxLength(8),
        Arbitraries.of(true, false),
        Arbitraries.strings().withCharRange('A', 'Z').withChars("0123456789:-_.*()?+[]\\^$|/").ofMinLength(1)
            .ofMaxLength(8)).as(Expression::new);
  }

  @Property
  void aLabelIsComparedWholeWithoutRegardToCase(@ForAll("expressions") Expression expression,
      @ForAll("expressions") Expression other) {
    Constraint constraint =
        Constraint.parse(" node.labels." + expression.label + (expression.equal ? " == " : " != ") + expression.value + " ");
    Node.Builder node = Node.newBuilder();
    assertThat(constraint.matches(node.build())).as("without the label").isEqualTo(!expression.equal);
    node.getSpecBuilder().getAnnotationsBuilder().putLabels(expression.label, expression.value.toLowerCase(Locale.ROOT));
    assertThat(constraint.matches(node.build())).as("with the very value").isEqualTo(expression.equal);
    node.getSpecBuilder().getAnnotationsBuilder().putLabels(expression.label, other.value);
    assertThat(constraint.matches(node.build()))
        .isEqualTo(other.value.equalsIgnoreCase(expression.value) == expression.equal);
  }

  @Property
  void oneWrongExpressionMakesTheListUnreadable(@ForAll("expressions") Expression expression) {
    String right = "node.labels." + expression.label + "==" + expression.value;
    assertThat(Constraint.parseAll(List.of(right))).hasSize(1);
    assertThatThrownBy(() -> Constraint.parseAll(List.of(right, "wrong")))
        .isInstanceOf(InvalidConstraintException.class);
    assertThat(Constraint.parseOrNone(List.of(right, "wrong"))).isEmpty();
  }
}
