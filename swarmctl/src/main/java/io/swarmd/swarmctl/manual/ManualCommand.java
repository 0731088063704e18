package io.swarmd.swarmctl.manual;

import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Catalogue;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.CommandPath;
import io.swarmd.swarmctl.command.Entry;
import io.swarmd.swarmctl.command.Example;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Help;
import io.swarmd.swarmctl.command.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the manual into a directory, for builds and packages. */
public final class ManualCommand {

  private ManualCommand() {}

  public static Command of(Supplier<Catalogue> catalogue) {
    String form = "the form (markdown or man) and a directory are needed";
    return Command.of("__manual", "", "", ArgumentRule.some(form), List.of(), in -> {
      if (in.arguments().size() != 2) {
        throw new UsageException(form);
      }
      Pages pages = switch (in.argument()) {
        case "markdown" -> new MarkdownPages();
        case "man" -> new ManPages();
        default -> throw new UsageException(form);
      };
      write(pages.all(catalogue.get()), Path.of(in.arguments().getLast()));
    });
  }

  private static void write(List<Pages.Page> pages, Path directory) {
    try {
      Files.createDirectories(directory);
      for (Pages.Page page : pages) {
        Files.writeString(directory.resolve(page.file()), page.text());
      }
    } catch (IOException refused) {
      throw new CommandException("cannot write the manual: " + refused);
    }
  }

  /** Markdown pages for the docs: an overview, and a page for each entry. */
  private static final class MarkdownPages implements Pages {

    private static final String NOTE = "<!-- Written by the program itself: see ManualTest for how to renew it. -->";

    @Override
    public Page whole(CommandPath top) {
      Catalogue catalogue = top.catalogue();
      List<String> blocks = new ArrayList<>(List.of(NOTE, "# " + catalogue.program(), catalogue.summary() + ".",
          "## First steps", examples(top.examples()), "## Commands"));
      catalogue.sections().forEach(section -> blocks.add(table(section.title(), "What it does", section.entries().stream()
          .map(entry -> List.of("[" + entry.name() + "](" + entry.name() + ".md)", escaped(entry.summary()))).toList())));
      blocks.addAll(List.of("## Flags", flags(top.ownFlags()),
          "## Flags of every command", flags(catalogue.flags()), "## Exit codes",
          table("Code", "Meaning", Catalogue.EXIT_CODES.stream()
              .map(code -> List.of(code.line(), escaped(code.does()))).toList())));
      return new Page("README.md", joined(blocks));
    }

    @Override
    public Page of(CommandPath place) {
      List<String> blocks = new ArrayList<>(List.of(NOTE, "# " + place.fullName(), place.summary() + "."));
      if (place.command().isPresent()) {
        blocks.addAll(body(place));
      }
      place.commands().forEach(below -> {
        blocks.addAll(List.of("## " + below.fullName(), below.summary() + "."));
        blocks.addAll(body(below));
      });
      return new Page(place.path().getLast().name() + ".md", joined(blocks));
    }

    private static List<String> body(CommandPath place) {
      List<String> blocks = new ArrayList<>(List.of(code(Help.synopsis(place))));
      Entry entry = place.path().getLast();
      if (!entry.aliases().isEmpty()) {
        blocks.add("Also called `" + String.join("`, `", entry.aliases()) + "`.");
      }
      if (!place.ownFlags().isEmpty()) {
        blocks.add(flags(place.ownFlags()));
      }
      if (!place.examples().isEmpty()) {
        blocks.add(examples(place.examples()));
      }
      return blocks;
    }

    private static String flags(List<Flag> flags) {
      return table("Flag", "What it does", flags.stream()
          .map(flag -> List.of("`" + Help.label(flag).strip() + "`", escaped(Help.purpose(flag)))).toList());
    }

    private static String examples(List<Example> examples) {
      return code(examples.stream().map(example -> "# " + example.does() + "\n" + example.line())
          .collect(Collectors.joining("\n")));
    }

    private static String code(String text) {
      return "```\n" + text + "\n```";
    }

    private static String table(String left, String right, List<List<String>> rows) {
      return "| " + left + " | " + right + " |\n|---|---|\n" + rows.stream().map(row -> "| " + String.join(" | ", row) + " |")
          .collect(Collectors.joining("\n"));
    }

    private static String escaped(String text) {
      return text.replace("|", "\\|").replace("<", "&lt;");
    }

    private static String joined(List<String> blocks) {
      return String.join("\n\n", blocks) + "\n";
    }
  }

  /** Man pages, in section 1. */
  private static final class ManPages implements Pages {

    @Override
    public Page whole(CommandPath top) {
      Catalogue catalogue = top.catalogue();
      List<String> lines = new ArrayList<>(head(top));
      lines.addAll(examples("FIRST STEPS", top.examples()));
      lines.add(".SH COMMANDS");
      top.entries().forEach(entry -> lines.addAll(item(bold(page(top.below(entry))) + "(1)", entry.summary())));
      lines.addAll(flags(".SH OPTIONS", Stream.concat(top.ownFlags().stream(), catalogue.flags().stream()).toList()));
      lines.add(".SH EXIT STATUS");
      Catalogue.EXIT_CODES.forEach(code -> lines.addAll(item(bold(code.line()), code.does())));
      return page(top, lines);
    }

    @Override
    public Page of(CommandPath place) {
      List<String> lines = new ArrayList<>(head(place));
      lines.addAll(flags(".SH OPTIONS", place.ownFlags()));
      lines.addAll(examples("EXAMPLES", place.examples()));
      place.commands().forEach(below -> {
        String name = below.fullName().substring(place.fullName().length() + 1);
        lines.addAll(List.of(".SH " + escaped(name.toUpperCase(Locale.ROOT)), bold(Help.synopsis(below)),
            ".PP", escaped(below.summary()) + "."));
        lines.addAll(flags(".PP", below.ownFlags()));
        lines.addAll(examples("", below.examples()));
      });
      lines.addAll(List.of(".SH SEE ALSO", bold(place.catalogue().program()) + "(1)"));
      return page(place, lines);
    }

    private static List<String> head(CommandPath place) {
      return List.of(".TH " + page(place).toUpperCase(Locale.ROOT) + " 1", ".SH NAME",
          escaped(page(place) + " - " + place.summary()), ".SH SYNOPSIS", bold(Help.synopsis(place)));
    }

    private static String page(CommandPath place) {
      return place.fullName().replace(' ', '-');
    }

    private static Page page(CommandPath place, List<String> lines) {
      return new Page(page(place) + ".1", String.join("\n", lines) + "\n");
    }

    private static List<String> flags(String title, List<Flag> flags) {
      return flags.isEmpty() ? List.of() : Stream.concat(Stream.of(title),
          flags.stream().flatMap(flag -> item(bold(Help.label(flag).strip()), Help.purpose(flag)).stream())).toList();
    }

    private static List<String> examples(String title, List<Example> examples) {
      if (examples.isEmpty()) {
        return List.of();
      }
      String lines = examples.stream().map(example -> "# " + example.does() + "\n" + example.line())
          .map(ManPages::escaped).collect(Collectors.joining("\n"));
      return List.of(title.isEmpty() ? ".PP" : ".SH " + title, ".EX", lines, ".EE");
    }

    private static List<String> item(String term, String text) {
      return List.of(".TP", term, escaped(text));
    }

    private static String bold(String text) {
      return "\\fB" + escaped(text) + "\\fR";
    }

    /** Escapes text for roff: dashes stay dashes, and a dot at the start of a line is no request. */
    private static String escaped(String text) {
      return text.replace("\\", "\\e").replace("-", "\\-").replaceAll("(?m)^([.'])", "\\\\&$1");
    }
  }

  /** A format of the manual. */
  private interface Pages {

    record Page(String file, String text) {}

    /** Returns the overview. */
    Page whole(CommandPath top);

    /** Returns the page of a group, or of a command without a group. */
    Page of(CommandPath place);

    default List<Page> all(Catalogue catalogue) {
      CommandPath top = catalogue.top();
      return Stream.concat(Stream.of(whole(top)), top.entries().stream().map(entry -> of(top.below(entry)))).toList();
    }
  }
}
