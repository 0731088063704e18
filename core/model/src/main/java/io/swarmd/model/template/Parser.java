package io.swarmd.model.template;

import io.swarmd.model.template.Node.Branch;
import io.swarmd.model.template.Node.Command;
import io.swarmd.model.template.Node.Pipeline;
import io.swarmd.model.template.Token.Kind;
import io.swarmd.model.template.Value.Truth;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Builds the syntax tree of a template: text, actions and their bodies. */
final class Parser {

  /** The deepest nesting of actions and brackets. */
  static final int DEPTH_MAX = 100;

  private static final Set<String> KEYWORDS =
      Set.of("if", "with", "range", "break", "continue", "define", "template", "block");

  private final Source source;
  private final Tokens tokens;
  private final PipelineParser pipelines;
  private final Map<String, List<Node>> definitions = new HashMap<>();
  private int depth;
  private int loops;

  private Parser(Source source, Set<String> functions) {
    this.source = source;
    this.tokens = new Tokens(source);
    this.pipelines = new PipelineParser(functions);
  }

  /** The nodes of a template, and its definitions by name. */
  record Parsed(List<Node> nodes, Map<String, List<Node>> definitions) {}

  /** @throws TemplateFault with the position, for an invalid template */
  static Parsed parse(Source source, Set<String> functions) {
    Parser parser = new Parser(source, functions);
    List<Node> nodes = parser.body();
    Token end = parser.tokens.next();
    if (!end.is(Kind.END_OF_TEMPLATE)) {
      throw source.fault(end.at(), "unexpected {{" + parser.tokens.next().text() + "}}");
    }
    return new Parsed(nodes, parser.definitions);
  }

  /** Parses everything up to an {@code end}, an {@code else} or the end of the template. */
  private List<Node> body() {
    int known = pipelines.variables();
    List<Node> nodes = new ArrayList<>();
    while (!tokens.peek().is(Kind.END_OF_TEMPLATE) && !tokens.second().isWord("end")
        && !tokens.second().isWord("else")) {
      Token token = tokens.next();
      if (token.is(Kind.TEXT)) {
        nodes.add(new Node.Text(token.text()));
      } else {
        action(token).ifPresent(nodes::add);
      }
    }
    pipelines.forget(known);
    return List.copyOf(nodes);
  }

  private Optional<Node> action(Token open) {
    Token word = tokens.peek();
    if (word.is(Kind.WORD) && KEYWORDS.contains(word.text())) {
      tokens.next();
      return keyword(word, open);
    }
    Node output = new Node.Output(pipelines.pipeline(false));
    tokens.expect(Kind.CLOSE);
    return Optional.of(output);
  }

  private Optional<Node> keyword(Token word, Token open) {
    if (++depth > DEPTH_MAX) {
      throw source.fault(open.at(), "actions are nested more than " + DEPTH_MAX + " deep");
    }
    Optional<Node> made = switch (word.text()) {
      case "if", "with" -> Optional.of(branching(word.text(), open));
      case "range" -> Optional.of(range(open));
      case "break" -> Optional.of(ofLoop(new Node.Break(), word));
      case "continue" -> Optional.of(ofLoop(new Node.Continue(), word));
      case "template" -> Optional.of(call(word));
      case "block" -> Optional.of(block(word, open));
      default -> {
        define(word, open);
        yield Optional.empty();
      }
    };
    depth--;
    return made;
  }

  private Node branching(String word, Token open) {
    int known = pipelines.variables();
    List<Branch> branches = new ArrayList<>();
    branches.add(branch());
    List<Node> otherwise = List.of();
    while (tokens.second().isWord("else")) {
      tokens.next();
      tokens.next();
      if (tokens.peek().isWord(word)) {
        tokens.next();
        branches.add(branch());
      } else {
        tokens.expect(Kind.CLOSE);
        otherwise = body();
        break;
      }
    }
    end(open, word);
    pipelines.forget(known);
    return word.equals("if") ? new Node.If(branches, otherwise) : new Node.With(branches, otherwise);
  }

  private Branch branch() {
    Pipeline condition = pipelines.pipeline(false);
    tokens.expect(Kind.CLOSE);
    return new Branch(condition, body());
  }

  private Node range(Token open) {
    int known = pipelines.variables();
    Pipeline over = pipelines.pipeline(true);
    tokens.expect(Kind.CLOSE);
    loops++;
    List<Node> body = body();
    loops--;
    List<Node> otherwise = List.of();
    if (tokens.second().isWord("else")) {
      tokens.next();
      tokens.next();
      tokens.expect(Kind.CLOSE);
      otherwise = body();
    }
    end(open, "range");
    pipelines.forget(known);
    return new Node.Range(over, body, otherwise);
  }

  private void end(Token open, String word) {
    if (!tokens.second().isWord("end")) {
      throw source.fault(open.at(), "the {{" + word + "}} has no {{end}}");
    }
    tokens.next();
    tokens.next();
    tokens.expect(Kind.CLOSE);
  }

  private Node ofLoop(Node node, Token word) {
    if (loops == 0) {
      throw source.fault(word.at(), "{{" + word.text() + "}} outside of a {{range}}");
    }
    tokens.expect(Kind.CLOSE);
    return node;
  }

  private Node call(Token word) {
    String name = name();
    Optional<Pipeline> data =
        tokens.peek().is(Kind.CLOSE) ? Optional.empty() : Optional.of(pipelines.pipeline(false));
    tokens.expect(Kind.CLOSE);
    return new Node.Call(name, data, word.at());
  }

  private Node block(Token word, Token open) {
    String name = name();
    Pipeline data = pipelines.pipeline(false);
    tokens.expect(Kind.CLOSE);
    definitions.putIfAbsent(name, apart());
    end(open, "block");
    return new Node.Call(name, Optional.of(data), word.at());
  }

  private void define(Token word, Token open) {
    if (depth > 1) {
      throw source.fault(word.at(), "{{define}} inside of another action");
    }
    String name = name();
    tokens.expect(Kind.CLOSE);
    definitions.put(name, apart());
    end(open, "define");
  }

  /** Parses a body that cannot use the surrounding variables and loop. */
  private List<Node> apart() {
    int outerLoops = loops;
    loops = 0;
    List<String> outer = pipelines.hideVariables();
    List<Node> body = body();
    pipelines.restoreVariables(outer);
    loops = outerLoops;
    return body;
  }

  private String name() {
    Token name = tokens.next();
    if (!name.is(Kind.QUOTED) && !name.is(Kind.RAW)) {
      throw source.fault(name.at(), "a name in quotes is missing before " + name.shown());
    }
    return name.text();
  }

  /** Parses pipelines and checks the variables in them. */
  private final class PipelineParser {

    private static final int VARIABLES_MAX = 200;
    private static final Set<Kind> AFTER_OPERAND = EnumSet.of(
        Kind.CLOSE, Kind.PIPE, Kind.RIGHT, Kind.DECLARE, Kind.ASSIGN, Kind.COMMA, Kind.END_OF_TEMPLATE);

    private final Set<String> functions;
    private List<String> variables = new ArrayList<>(List.of(""));
    private int depth;

    PipelineParser(Set<String> functions) {
      this.functions = functions;
    }

    /** The number of known variables. */
    int variables() {
      return variables.size();
    }

    /** Drops all but the first variables. */
    void forget(int known) {
      variables.subList(known, variables.size()).clear();
    }

    List<String> hideVariables() {
      List<String> hidden = variables;
      variables = new ArrayList<>(List.of(""));
      return hidden;
    }

    void restoreVariables(List<String> hidden) {
      variables = hidden;
    }

    /** @param ofRange whether it may start with two variables */
    Pipeline pipeline(boolean ofRange) {
      int at = tokens.peek().at();
      List<String> taking = new ArrayList<>();
      if (ofRange && tokens.peek().is(Kind.VARIABLE) && tokens.second().is(Kind.COMMA)) {
        taking.add(tokens.next().text());
        tokens.next();
        taking.add(tokens.expect(Kind.VARIABLE).text());
      } else if (tokens.peek().is(Kind.VARIABLE) && isTaking(tokens.second())) {
        taking.add(tokens.next().text());
      }
      boolean declares = !taking.isEmpty() && declares(taking);
      List<Command> commands = commands();
      if (declares) {
        variables.addAll(taking);
        if (variables.size() > VARIABLES_MAX) {
          throw source.fault(at, "more than " + VARIABLES_MAX + " variables are in scope");
        }
      }
      return new Pipeline(List.copyOf(taking), declares, commands, at);
    }

    private static boolean isTaking(Token token) {
      return token.is(Kind.DECLARE) || token.is(Kind.ASSIGN);
    }

    private boolean declares(List<String> taking) {
      Token sign = tokens.next();
      if (!isTaking(sign)) {
        throw source.fault(sign.at(), "unexpected " + sign.shown());
      }
      if (sign.is(Kind.ASSIGN)) {
        taking.forEach(name -> requireKnown(name, sign));
      }
      return sign.is(Kind.DECLARE);
    }

    private void requireKnown(String name, Token at) {
      if (!variables.contains(name)) {
        throw source.fault(at.at(), "undefined variable \"$" + Source.shown(name) + "\"");
      }
    }

    private List<Command> commands() {
      List<Command> commands = new ArrayList<>();
      commands.add(command());
      while (tokens.peek().is(Kind.PIPE)) {
        tokens.next();
        Token first = tokens.peek();
        commands.add(command());
        if (!(commands.getLast().first() instanceof Operand.Function)) {
          throw source.fault(first.at(), first.shown() + " takes no value from the pipeline: it is not a function");
        }
      }
      return List.copyOf(commands);
    }

    private Command command() {
      Token begin = tokens.peek();
      List<Operand> operands = new ArrayList<>();
      while (!AFTER_OPERAND.contains(tokens.peek().kind())) {
        Token token = tokens.peek();
        if (!operands.isEmpty() && !token.spaced()) {
          throw source.fault(token.at(), "unexpected " + token.shown() + " without a space before it");
        }
        operands.add(operand());
      }
      if (operands.isEmpty()) {
        throw source.fault(begin.at(), "a value is missing before " + begin.shown());
      }
      Operand first = operands.getFirst();
      if (operands.size() > 1 && !(first instanceof Operand.Function)) {
        throw source.fault(begin.at(), begin.shown() + " takes no arguments: it is not a function");
      }
      if (first instanceof Operand.Literal(Value.Nothing nothing, int at)) {
        throw source.fault(at, "nil is not a command");
      }
      return new Command(first, List.copyOf(operands.subList(1, operands.size())));
    }

    private Operand operand() {
      Token token = tokens.next();
      return switch (token.kind()) {
        case DOT -> new Operand.Dot(token.at());
        case FIELD -> new Operand.Field(fields(token.text()), token.at());
        case VARIABLE -> {
          requireKnown(token.text(), token);
          yield new Operand.Variable(token.text(), fields(), token.at());
        }
        case LEFT -> nested(token);
        case WORD -> word(token);
        case QUOTED, RAW, CHARACTER, NUMBER -> new Operand.Literal(literal(token), token.at());
        default -> throw source.fault(token.at(), "unexpected " + token.shown());
      };
    }

    private Operand nested(Token left) {
      if (++depth > Parser.DEPTH_MAX) {
        throw source.fault(left.at(), "parentheses are nested more than " + Parser.DEPTH_MAX + " deep");
      }
      Pipeline pipeline = pipeline(false);
      tokens.expect(Kind.RIGHT);
      depth--;
      return new Operand.Nested(pipeline, fields(), left.at());
    }

    private Operand word(Token word) {
      return switch (word.text()) {
        case "true", "false" -> new Operand.Literal(new Truth(word.text().equals("true")), word.at());
        case "nil" -> new Operand.Literal(Value.NOTHING, word.at());
        default -> {
          if (!functions.contains(word.text())) {
            throw source.fault(word.at(), "function " + word.shown() + " not defined");
          }
          yield new Operand.Function(word.text(), word.at());
        }
      };
    }

    private Value literal(Token token) {
      try {
        return Literals.of(token);
      } catch (IllegalArgumentException unreadable) {
        throw source.fault(token.at(), unreadable.getMessage());
      }
    }

    /** Parses the fields that follow without a space. */
    private List<String> fields(String... before) {
      List<String> names = new ArrayList<>(List.of(before));
      while (tokens.peek().is(Kind.FIELD) && !tokens.peek().spaced()) {
        names.add(tokens.next().text());
      }
      return List.copyOf(names);
    }
  }
}
