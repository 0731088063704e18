package io.swarmd.swarmctl.reach;

import io.swarmd.api.v1.FindTaskResponse;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.api.v1.ToTask;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.CommandExit;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.LocalTerminal;
import io.swarmd.swarmctl.command.UsageException;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;

/** Runs a command in a task, with the flags of {@code docker exec} (docs/reference/dispatch/connections.md, section 12). */
public final class ExecCommand {

  private static final Flag INTERACTIVE = Flag.toggle("--interactive", "-i", "keep standard input open");
  private static final Flag TTY = Flag.toggle("--tty", "-t", "allocate a pseudo-TTY");
  private static final Flag ENV =
      Flag.text("--env", "set an environment variable (NAME=VALUE, or NAME for its local value); may be repeated")
      .shorthand("-e");
  private static final Flag USER = Flag.text("--user", "user to run as (NAME or UID, optionally with :GROUP)").shorthand("-u");
  private static final Flag WORKDIR = Flag.text("--workdir", "working directory").shorthand("-w");
  static final List<Flag> FLAGS = List.of(INTERACTIVE, TTY, ENV, USER, WORKDIR);
  private static final ArgumentRule TASK_AND_COMMAND = arguments -> {
    if (arguments.size() < 2) {
      throw new UsageException(arguments.isEmpty() ? "task missing" : "command missing");
    }
  };

  private ExecCommand() {}

  public static Command command() {
    return Command.of("exec", "Run a command in a running task", "<task> <command> [<argument>...]", TASK_AND_COMMAND,
        FLAGS, ExecCommand::run).withFlagsFirst();
  }

  private static void run(Invocation in) {
    TaskCommand.Builder command = settings(in).addAllWords(in.arguments().subList(1, in.arguments().size()));
    FindTaskResponse task = TaskConnection.find(in, in.argument());
    try (TaskConnection connection = TaskConnection.open(in, task,
        OpenConnection.newBuilder().setPurpose("exec " + command.getWords(0)).setCommand(command))) {
      follow(in, connection);
    }
  }

  private static boolean isInteractiveTerminal(Invocation in) {
    return in.on(INTERACTIVE.name()) && in.on(TTY.name());
  }

  /** The settings from the flags, without the command line. */
  static TaskCommand.Builder settings(Invocation in) {
    if (isInteractiveTerminal(in) && !in.typesOnTerminal()) {
      throw new CommandException("the input is not a terminal: omit --tty");
    }
    TaskCommand.Builder command = TaskCommand.newBuilder().setInput(in.on(INTERACTIVE.name())).setTerminal(in.on(TTY.name()))
        .setUser(in.text(USER.name())).setDirectory(in.text(WORKDIR.name()));
    in.each(ENV.name()).forEach(entry -> variable(in, entry).ifPresent(command::addEnvironment));
    if (isInteractiveTerminal(in)) {
      LocalTerminal.size().ifPresent(command::setSize);
    }
    return command;
  }

  /** Copies input and output until the command ends, and passes its exit code on. */
  static void follow(Invocation in, TaskConnection connection) {
    int exitCode = isInteractiveTerminal(in) ? onTerminal(in, connection) : copyStreams(in, connection);
    if (exitCode != 0) {
      throw new CommandExit(exitCode);
    }
  }

  /** A name without a value copies the local variable; if that is not set, it is left out. */
  private static Optional<String> variable(Invocation in, String entry) {
    return entry.contains("=") ? Optional.of(entry) : in.variable(entry).map(value -> entry + "=" + value);
  }

  private static int onTerminal(Invocation in, TaskConnection connection) {
    try (LocalTerminal terminal = LocalTerminal.enterRawMode()) {
      in.onResize(() -> LocalTerminal.size().ifPresent(size -> connection.send(ToTask.newBuilder().setSize(size).build())));
      return copyStreams(in, connection);
    }
  }

  private static int copyStreams(Invocation in, TaskConnection connection) {
    if (in.on(INTERACTIVE.name())) {
      Thread.ofPlatform().name("input").daemon().start(() -> {
        try {
          connection.sendAll(in.input());
        } catch (IOException unreadable) {
          in.err().println("swarmctl: the input cannot be read: " + unreadable.getMessage());
        }
      });
    }
    Optional<Integer> exitCode = Optional.empty();
    for (Optional<FromTask> message = connection.next(); message.isPresent(); message = connection.next()) {
      switch (message.get().getPartCase()) {
        case OUTPUT -> show(in.out(), message.get().getOutput().toByteArray());
        case ERROR_OUTPUT -> show(in.err(), message.get().getErrorOutput().toByteArray());
        case EXIT_CODE -> exitCode = Optional.of(message.get().getExitCode());
        default -> { } // for messages of later releases
      }
    }
    return exitCode.orElseThrow(() -> new CommandException("the task stopped before the command finished"));
  }

  private static void show(PrintStream stream, byte[] bytes) {
    stream.write(bytes, 0, bytes.length);
    if (stream.checkError()) { // also flushes
      throw new CommandExit(0);
    }
  }
}
