package io.swarmd.guides;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A page of the documentation. Commands and their output are in blocks that start with <code>```console</code>. Such a block in
 * an HTML comment is run too: it changes the machines in ways the reader does not type.
 */
record Page(Path file, List<String> lines) {

  static final String BARE = "bare machines";
  static final String SWARM = "a swarm";
  static final String ONE_ENGINE = "a machine with a Docker Engine";
  static final String ENGINES = "machines with Docker Engines";
  private static final String BLOCK = "```console";
  private static final String END = "```";
  private static final Pattern PROMPT = Pattern.compile("([a-z][a-z0-9]*)?\\$ (.*)");
  private static final Pattern BEGINNING = Pattern.compile("<!-- begins with: (.*) -->");
  private static final Pattern REMAINDER = Pattern.compile("<!-- leaves: (.*) -->");
  /** The delimiter of a here-document. */
  private static final Pattern TEXT = Pattern.compile("(?<!<)<<'?(\\w+)'?");

  static Page read(Path file) throws IOException {
    return new Page(file, Files.readAllLines(file));
  }

  String name() {
    return file.getFileName().toString();
  }

  /** What must exist before the first command; empty for a page whose commands are not run. */
  String beginning() {
    return inComment(BEGINNING);
  }

  /** What exists after the last command; empty if nothing changes. */
  String remainder() {
    return inComment(REMAINDER);
  }

  private String inComment(Pattern comment) {
    return lines.stream().map(comment::matcher).filter(Matcher::matches).map(found -> found.group(1)).findFirst()
        .orElse("");
  }

  List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    boolean inside = false;
    for (int number = 0; number < lines.size(); number++) {
      String line = lines.get(number);
      Matcher prompt = PROMPT.matcher(line);
      if (!inside || line.equals(END)) {
        inside = line.equals(BLOCK);
      } else if (prompt.matches()) {
        steps.add(step(number, prompt));
      }
    }
    return steps;
  }

  private Step step(int from, Matcher prompt) {
    int answer = answer(from);
    int end = answer;
    while (!lines.get(end).equals(END) && !PROMPT.matcher(lines.get(end)).matches()) {
      end++;
    }
    List<String> typed = new ArrayList<>(lines.subList(from, answer));
    typed.set(0, prompt.group(2));
    String machine = prompt.group(1) == null ? "m1" : prompt.group(1);
    return new Step(from, answer, machine, String.join("\n", typed), List.copyOf(lines.subList(answer, end)));
  }

  /** Finds the first line of a command's output. A command continues after a backslash, and up to the end of a here-document. */
  private int answer(int from) {
    int next = from + 1;
    while (lines.get(next - 1).endsWith("\\")) {
      next++;
    }
    Matcher text = TEXT.matcher(lines.get(next - 1));
    return text.find() ? next + lines.subList(next, lines.size()).indexOf(text.group(1)) + 1 : next;
  }

  /** Returns the page with another output of one command. */
  Page with(Step step, List<String> answer) {
    List<String> changed = new ArrayList<>(lines);
    changed.subList(step.answer(), step.answer() + step.shown().size()).clear();
    changed.addAll(step.answer(), answer);
    return new Page(file, changed);
  }

  void write() throws IOException {
    Files.write(file, lines);
  }
}
