package io.swarmd.model.template;

import java.util.List;
import java.util.Optional;

/** A node of a parsed template. Offsets are positions in the source. */
sealed interface Node {

  /** Text that is copied to the output. */
  record Text(String bytes) implements Node {}

  /** A pipeline whose value is printed, unless it is assigned to a variable. */
  record Output(Pipeline pipeline) implements Node {}

  /** {@code if}: the first branch whose condition is true, or the else part. */
  record If(List<Branch> branches, List<Node> otherwise) implements Node {}

  /** {@code with}: as {@code if}, but the condition's value becomes the dot of its branch. */
  record With(List<Branch> branches, List<Node> otherwise) implements Node {}

  /** {@code range}: the body for each element, or the else part when there is none. */
  record Range(Pipeline over, List<Node> body, List<Node> otherwise) implements Node {}

  record Break() implements Node {}

  record Continue() implements Node {}

  /** {@code template}: a named template from {@code define}. */
  record Call(String name, Optional<Pipeline> data, int at) implements Node {}

  /** A condition and its body. */
  record Branch(Pipeline condition, List<Node> body) {}

  /**
   * Commands, each of which passes its value to the next.
   *
   * @param variables names that get the value; two in a range that counts
   * @param declares whether the variables are new
   */
  record Pipeline(List<String> variables, boolean declares, List<Command> commands, int at) {}

  /** A value, or a function and its arguments. */
  record Command(Operand first, List<Operand> arguments) {}
}
