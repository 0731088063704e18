package io.swarmd.swarmctl.command;

import io.grpc.StatusRuntimeException;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.text.ClosestWord;
import io.swarmd.model.text.PastedText;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmctl.connection.Destination;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Parses and runs a command line, and prints errors in one line (control sheet, 17). */
public final class Program {

  public static final String SOCKET = "--socket";
  public static final Flag CONTEXT = Flag.text("--context", "docker context to use instead of the socket");
  /** {@code service create} has a flag of that name too, so the value of this one is kept under its shorthand. */
  static final Flag HOST = Flag.text("--host",
      "Docker API to use instead of the socket: ssh://USER@HOST, tcp://HOST:PORT or unix:///PATH").shorthand("-H");
  /** The exit code for errors that scripts for SwarmKit's program expect. */
  public static final int FAILED = 255;
  private static final String SOCKET_VARIABLE = "SWARM_SOCKET";
  private static final String NO_RESOLVE = "--no-resolve";

  private final Catalogue catalogue;
  private final CommandContext session;

  public Program(Catalogue catalogue, CommandContext session) {
    this.catalogue = catalogue;
    this.session = session.withOutput(new PrintedText(session.out()), new PrintedText(session.err()));
  }

  /** Returns the flags of every command; the help shows the socket that the environment sets. */
  public static List<Flag> flags(Function<String, String> environment) {
    return List.of(
        new Flag(SOCKET, "-s", Flag.Kind.TEXT, defaultSocket(environment), "socket to connect to the swarm manager"),
        HOST, CONTEXT,
        Flag.toggle(NO_RESOLVE, "-n", "do not try to map ids to names when displaying them"));
  }

  private static String defaultSocket(Function<String, String> environment) {
    return Optional.ofNullable(environment.apply(SOCKET_VARIABLE)).filter(path -> !path.isEmpty())
        .orElse(Destination.DEFAULT_SOCKET);
  }

  /** Runs a command line and returns the exit code. */
  public int run(String... words) {
    Parser.Line line = Parser.locate(catalogue.top(), List.of(words));
    try {
      run(line);
      return 0;
    } catch (CommandExit ended) {
      return ended.exitCode();
    } catch (UsageException wrong) {
      return fail(wrong.getMessage(), wrong.hint(), Help.usage(line.place()));
    } catch (CommandException | UnreadableRecordException failed) {
      return fail(failed.getMessage(), "", "");
    } catch (StatusRuntimeException refused) {
      return fail(FailureReason.of(refused.getStatus()), "", "");
    } finally {
      session.out().flush();
    }
  }

  private void run(Parser.Line line) {
    CommandPath place = line.place();
    Optional<String> stray = place.command().isPresent() ? Optional.empty() : Parser.strayWord(line);
    if (stray.filter(word -> !word.equals("help")).isPresent()) {
      throw new UsageException("unknown command \"" + stray.get() + "\" for \"" + place.fullName() + "\"",
          meant(place, stray.get()));
    }
    Parser.Request request = Parser.read(TailShorthand.expand(line, this::invocation));
    boolean wantsHelp = request.flags().containsKey(CommandPath.HELP.name());
    if (place.path().isEmpty() && !wantsHelp
        && request.flags().getOrDefault(CommandPath.VERSION.name(), List.of("false")).getLast().equals("true")) {
      run(Parser.locate(place, List.of("version")));
      return;
    }
    if (wantsHelp || place.command().isEmpty()) {
      session.out().print(Help.whole(place));
      return;
    }
    Command command = place.command().get();
    command.rule().check(request.arguments());
    command.body().run(invocation(request));
  }

  private Invocation invocation(Parser.Request request) {
    return new Invocation(session, destination(request.flags()), !request.flags().containsKey(NO_RESOLVE), request.flags(),
        request.arguments());
  }

  private String destination(Map<String, List<String>> flags) {
    List<String> given = Stream.of(SOCKET, HOST.shorthand(), CONTEXT.name()).filter(flags::containsKey).toList();
    if (given.size() > 1) {
      throw new UsageException("specify only one of --socket, --host and --context");
    }
    String value = PastedText.trimmed(
        given.isEmpty() ? defaultSocket(session.environment()) : flags.get(given.getFirst()).getLast());
    if (given.contains(HOST.shorthand()) || given.contains(CONTEXT.name())) {
      return (given.contains(CONTEXT.name()) ? Destination.CONTEXT : Destination.HOST) + value;
    }
    boolean isNamed = !given.isEmpty() || value.equals(session.environment().apply(SOCKET_VARIABLE));
    return isNamed ? Destination.namedSocket(value) : value;
  }

  private static String meant(CommandPath place, String typed) {
    // Compose users type "logs", which is no misspelled "login".
    CommandPath top = new CommandPath(place.catalogue(), List.of());
    Optional<CommandPath> elsewhere = Stream.of("service", "task")
        .flatMap(group -> top.next(group).flatMap(path -> path.next(typed)).stream()).findFirst();
    if (elsewhere.isPresent() && place.path().stream().map(Entry::name).allMatch(List.of("service", "stack")::contains)) {
      return "Did you mean '" + elsewhere.get().fullName() + "'?";
    }
    return ClosestWord.to(typed, place.entries().stream().map(Entry::name).toList())
        .map(name -> "Did you mean '" + place.fullName() + " " + name + "'?").orElse("");
  }

  private int fail(String text, String hint, String usage) {
    session.out().flush();
    session.err().print("Error: " + text + System.lineSeparator());
    if (!hint.isEmpty()) {
      session.err().println(hint);
    }
    if (!usage.isEmpty()) {
      session.err().print(usage);
      session.err().println();
    }
    session.err().flush();
    return FAILED;
  }

  /**
   * An output that escapes control characters. Names, labels and errors come from others, and could otherwise change the
   * terminal's colours or fake lines of output. Bytes are written unchanged: the logs of tasks, and what this program draws
   * itself.
   */
  private static final class PrintedText extends PrintStream {

    PrintedText(PrintStream to) {
      super(to, false, StandardCharsets.UTF_8);
    }

    /** Prints one line. */
    @Override
    public void println(String line) {
      super.println(VisibleText.value(line));
    }

    /** Prints a text that may have several lines. */
    @Override
    public void print(String text) {
      super.print(VisibleText.message(text));
    }

    @Override
    public void print(Object text) {
      print(String.valueOf(text));
    }
  }
}
