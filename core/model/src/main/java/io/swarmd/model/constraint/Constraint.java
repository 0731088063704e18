package io.swarmd.model.constraint;

import io.swarmd.api.Node;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A constraint {@code key == value} or {@code key != value} (scheduling sheet, 2.6). A node must meet all constraints of a list.
 *
 * @param key as written, without surrounding blanks
 * @param equal whether the operator is {@code ==}
 * @param value as written, without surrounding blanks; never empty
 */
public record Constraint(String key, boolean equal, String value) {

  private static final Pattern KEY = Pattern.compile("[A-Za-z_][A-Za-z0-9\\-_.]+");
  private static final Pattern VALUE = Pattern.compile("[A-Za-z0-9:\\-_\\t\\n\\f\\r .*()?+\\[\\]\\\\^$|/]+");

  /** @throws InvalidConstraintException at the first invalid expression */
  public static List<Constraint> parseAll(List<String> expressions) {
    return expressions.stream().map(Constraint::parse).toList();
  }

  /** As {@link #parseAll}, but an invalid list counts as empty, as in SwarmKit's loops. */
  public static List<Constraint> parseOrNone(List<String> expressions) {
    try {
      return parseAll(expressions);
    } catch (InvalidConstraintException unreadable) {
      return List.of();
    }
  }

  /** @throws InvalidConstraintException when the expression is invalid */
  public static Constraint parse(String expression) {
    return split(expression, "==", true)
        .or(() -> split(expression, "!=", false))
        .orElseThrow(() -> new InvalidConstraintException("constraint expected one operator from ==, !="));
  }

  public static boolean allMatch(List<Constraint> constraints, Node node) {
    return constraints.stream().allMatch(constraint -> constraint.matches(node));
  }

  public boolean matches(Node node) {
    return asPredicate().test(node);
  }

  /** This constraint with its key resolved once, for testing many nodes. */
  public Predicate<Node> asPredicate() {
    return NodeProperty.of(key).<Predicate<Node>>map(subject -> node -> subject.satisfies(this, node))
        .orElse(node -> false);
  }

  /** The constraint as an expression. */
  @Override
  public String toString() {
    return key + (equal ? "==" : "!=") + value;
  }

  private static Optional<Constraint> split(String expression, String operator, boolean equal) {
    int at = expression.indexOf(operator);
    if (at < 0) {
      return Optional.empty();
    }
    String key = expression.substring(0, at).strip();
    if (!KEY.matcher(key).matches()) {
      throw new InvalidConstraintException("key '" + key + "' is invalid");
    }
    String value = expression.substring(at + operator.length()).strip();
    if (!VALUE.matcher(value).matches()) {
      throw new InvalidConstraintException("value '" + value + "' is invalid");
    }
    return Optional.of(new Constraint(key, equal, value));
  }
}
