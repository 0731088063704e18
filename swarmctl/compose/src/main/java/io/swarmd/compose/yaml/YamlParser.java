package io.swarmd.compose.yaml;

import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.problem.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.ConstructNode;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.scanner.ScannerImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import org.snakeyaml.engine.v2.schema.Schema;
import org.snakeyaml.engine.v2.tokens.Token;

/** Parses YAML text into nodes, and reports syntax errors in plain words. */
final class YamlParser {

  /** The tag of unquoted scalars, which Compose resolves by its own rules. */
  static final Tag PLAIN = new Tag("plain");
  /** A non-breaking space where YAML needs a space. Elsewhere it is part of a string. */
  static final Pattern NON_BREAKING_SPACE = Pattern.compile("^[\\s-]*\u00A0|:\u00A0|\u00A0$");
  static final String PASTED = "has a non-breaking space, as pasted from a web page: type a normal space instead";

  static final int MAX_DEPTH = 100;
  static final String TOO_DEEP = "lists and maps are nested more than " + MAX_DEPTH + " deep here";
  /** Each tab costs another parse of the whole file. */
  private static final int MAX_SINGLE_TABS = 100;
  /** In characters. Each such anchor or alias costs another parse, too. */
  private static final long MAX_REPARSED_CHARS = 20_000_000;
  /** Compose allows these in the name of an anchor. The library does not. */
  private static final String ANCHOR_PUNCTUATION = "./*&";
  private static final char PRIVATE_USE = '\uE000';
  private static final Pattern INDENTED_BY_TAB = Pattern.compile("^ *\\t\\s*\\S");
  private static final String TAB = "'\\t(TAB)'";

  private YamlParser() {}

  /** The documents of a file. */
  static List<Node> parse(String text, String file) {
    LoadSettings settings = LoadSettings.builder().setLabel(file).setSchema(new NothingResolved())
        .setMaxAliasesForCollections(Integer.MAX_VALUE)
        // The library fails when its buffer ends between the two halves of a character, such as an emoji.
        .setBufferSize(text.length() + 1).build();
    String current = text;
    int tabs = 0;
    long reread = 0;
    while (true) {
      try {
        List<Node> documents = new ArrayList<>();
        Parser events = new ParserImpl(settings, new StreamReader(settings, current));
        new Composer(settings, new DepthLimit(events, file)).forEachRemaining(documents::add);
        return documents;
      } catch (MarkedYamlEngineException failure) {
        reread += text.length();
        String renamed = withAnchorRenamed(current, failure);
        if (renamed != null && reread < MAX_REPARSED_CHARS) {
          current = renamed;
          continue;
        }
        String without = withoutTab(current, failure);
        if (without == null || tabs > MAX_SINGLE_TABS) {
          throw new ComposeException(problem(current, file, failure));
        }
        current = tabs++ == 0 ? withoutTabs(without, settings) : without;
      } catch (YamlEngineException failure) {
        throw new ComposeException(new Problem(new Place(file, 0), "", current.length() > settings.getCodePointLimit()
            ? "this file has more than " + settings.getCodePointLimit() + " characters"
            : "this file cannot be read: " + failure.getMessage()));
      }
    }
  }

  /** Replaces tabs between values by spaces. The values are located in a copy that has only indenting tabs. */
  private static String withoutTabs(String text, LoadSettings settings) {
    int[] original = text.codePoints().toArray();
    String blanked = Stream.of(text.split("\n", -1)).map(line -> {
      String content = line.stripLeading();
      int indentation = content.isEmpty() || content.startsWith("#") ? 0 : line.length() - content.length();
      return line.substring(0, indentation) + line.substring(indentation).replace('\t', ' ');
    }).collect(Collectors.joining("\n"));
    int[] result = blanked.codePoints().toArray();
    int known = 0;
    try {
      for (ScannerImpl tokens = new ScannerImpl(settings, new StreamReader(settings, blanked)); tokens.hasNext(); ) {
        Token token = tokens.next();
        int start = token.getStartMark().orElseThrow().getIndex();
        known = Math.max(known, token.getEndMark().orElseThrow().getIndex());
        if (token.getTokenId() == Token.ID.Scalar) {
          System.arraycopy(original, start, result, start, known - start);
        }
      }
    } catch (YamlEngineException malformed) {
      // The next parse reports the error.
      System.arraycopy(original, known, result, known, original.length - known);
    }
    return new String(result, 0, result.length);
  }

  /** Limits nesting, because the library builds nodes recursively. */
  private static final class DepthLimit implements Parser {

    private final Parser events;
    private final String file;
    private int depth;

    DepthLimit(Parser events, String file) {
      this.events = events;
      this.file = file;
    }

    @Override
    public boolean checkEvent(Event.ID choice) {
      return events.checkEvent(choice);
    }

    @Override
    public Event peekEvent() {
      return events.peekEvent();
    }

    @Override
    public boolean hasNext() {
      return events.hasNext();
    }

    @Override
    public Event next() {
      Event event = events.next();
      depth += event instanceof CollectionStartEvent ? 1 : event instanceof CollectionEndEvent ? -1 : 0;
      if (depth > MAX_DEPTH) {
        int line = event.getStartMark().map(mark -> mark.getLine() + 1).orElse(0);
        throw new ComposeException(new Problem(new Place(file, line), "", TOO_DEEP));
      }
      return event;
    }
  }

  /** Replaces the character of an anchor or alias at which the parser stopped. Null if it stopped at something else. */
  private static String withAnchorRenamed(String text, MarkedYamlEngineException failure) {
    if (failure.getContext() == null || !failure.getContext().matches("while scanning an (anchor|alias)")) {
      return null;
    }
    int at = text.offsetByCodePoints(0, failure.getProblemMark().orElseThrow().getIndex());
    int kind = at < text.length() ? ANCHOR_PUNCTUATION.indexOf(text.charAt(at)) : -1;
    return kind < 0 ? null : text.substring(0, at) + (char) (PRIVATE_USE + kind) + text.substring(at + 1);
  }

  /** Replaces the tab at which the parser stopped by a space. Null if there is none, or if it indents the line. */
  private static String withoutTab(String text, MarkedYamlEngineException failure) {
    Mark mark = failure.getProblemMark().orElse(null);
    if (mark == null || failure.getProblem() == null || !failure.getProblem().contains(TAB)) {
      return null;
    }
    int at = text.offsetByCodePoints(0, mark.getIndex());
    int end = text.indexOf('\n', at);
    String before = text.substring(text.lastIndexOf('\n', at - 1) + 1, at);
    String after = text.substring(at, end < 0 ? text.length() : end).strip();
    boolean isIndentation = before.isBlank() && !after.isEmpty() && !after.startsWith("#");
    return isIndentation ? null : text.substring(0, at) + " " + text.substring(at + 1);
  }

  private static Problem problem(String text, String file, MarkedYamlEngineException failure) {
    int line = failure.getProblemMark().or(failure::getContextMark).map(mark -> mark.getLine() + 1).orElse(0);
    List<String> lines = text.lines().limit(line).toList();
    for (int i = 0; i < lines.size(); i++) {
      if (NON_BREAKING_SPACE.matcher(lines.get(i)).find()) {
        return new Problem(new Place(file, i + 1), "", "this line " + PASTED);
      }
    }
    return new Problem(new Place(file, line), "", cause(failure, lines.isEmpty() ? "" : lines.getLast()));
  }

  private static String cause(MarkedYamlEngineException failure, String line) {
    String problem = failure.getProblem() == null ? "" : failure.getProblem();
    if (line.startsWith("```")) {
      return "this line is Markdown, as pasted from a web page: remove it";
    }
    if (problem.contains(TAB) || INDENTED_BY_TAB.matcher(line).find()) {
      return "this line is indented with a tab: use spaces";
    }
    if (problem.startsWith("mapping values are not allowed")) {
      return "this line is indented incorrectly, or has a value containing \": \" that needs quotes";
    }
    String context = failure.getContext() == null || failure.getContext().isEmpty() ? "" : failure.getContext() + ", ";
    for (int kind = 0; kind < ANCHOR_PUNCTUATION.length(); kind++) {
      problem = problem.replace((char) (PRIVATE_USE + kind), ANCHOR_PUNCTUATION.charAt(kind));
    }
    return "invalid YAML: " + context + problem;
  }

  private static final class NothingResolved implements Schema, ScalarResolver {
    @Override
    public ScalarResolver getScalarResolver() {
      return this;
    }

    @Override
    public Map<Tag, ConstructNode> getSchemaTagConstructors() {
      return Map.of();
    }

    @Override
    public Tag resolve(String value, Boolean isPlain) {
      return isPlain ? PLAIN : Tag.STR;
    }
  }
}
