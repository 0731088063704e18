package io.swarmd.swarmctl.provision;

import io.swarmd.http.Executables;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.connection.SshTarget;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A root shell on a machine, with the functions of this package's scripts. All steps share one ssh connection, so a password is
 * asked for once and rate limits do not apply. Arguments are sent as input, never on a command line. Not thread-safe.
 */
final class RemoteShell implements AutoCloseable {

  private static final List<String> SSH_OPTIONS = List.of("-T", "-o", "ConnectTimeout=30", "-o", "ServerAliveInterval=15",
      "-o", "ServerAliveCountMax=8", "-o", "ClearAllForwardings=yes", "-o", "RemoteCommand=none");
  private static final List<String> SCRIPTS =
      List.of("session.sh", "inspect.sh", "install.sh", "swarm.sh", "restore.sh", "maintain.sh");
  private static final Pattern REPLY = Pattern.compile("@swarmctl (\\S+) ?(.*)");
  private static final int MAX_ERROR_LINES = 25;

  private final Process process;
  private final BufferedReader output;
  private final Consumer<String> progress;

  RemoteShell(List<String> command, Consumer<String> progress) {
    try {
      process = new ProcessBuilder(command).redirectErrorStream(true).start();
    } catch (IOException failure) {
      throw new CommandException("cannot run ssh: " + failure.getMessage());
    }
    this.output = process.inputReader(StandardCharsets.UTF_8);
    this.progress = progress;
  }

  static RemoteShell open(SshTarget target, String searchPath, Consumer<String> progress) {
    List<String> command = new ArrayList<>(target.command(SSH_OPTIONS, "bash -s"));
    command.set(0, Executables.find("ssh", searchPath)
        .orElseThrow(() -> new CommandException("ssh is not on the PATH: install an OpenSSH client")).toString());
    return new RemoteShell(command, progress);
  }

  /** The first step. */
  Replies logInAndInspect() {
    String functions = SCRIPTS.stream().map(RemoteShell::script).collect(Collectors.joining());
    return exchange(script("login.sh") + functions + line(List.of("exclusively", "inspect")), InputStream.nullInputStream());
  }

  static String script(String name) {
    try (InputStream text = RemoteShell.class.getResourceAsStream(name)) {
      return new String(text.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  Replies call(String function, String... arguments) {
    return call(function, List.of(arguments));
  }

  /** @throws CommandException with the function's output; the shell has exited then */
  Replies call(String function, List<String> arguments) {
    return exchange(line(Stream.concat(Stream.of("exclusively", function), arguments.stream()).toList()),
        InputStream.nullInputStream());
  }

  /** For the next {@code install_packages}. */
  void copy(ServerPackage file) {
    progress.accept("copying the package (" + (file.bytes() >> 20) + " MiB)");
    upload(file);
    call("verify_package", file.path().toString());
  }

  /** Takes no lock, which a stalled connection would hold for hours. */
  void upload(ServerPackage file) {
    try (InputStream content = Files.newInputStream(file.path())) {
      exchange(line(List.of("receive", Long.toString(file.bytes()), file.sha256())), content);
    } catch (IOException unreadable) {
      throw new CommandException("cannot read " + file.path());
    }
  }

  /** The braces keep a truncated line from running. */
  private static String line(List<String> words) {
    return words.stream().map(word -> "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" ", "{ ", "; reply done; }\n"));
  }

  Replies exchange(String commands, InputStream data) {
    try {
      OutputStream input = process.getOutputStream();
      input.write(commands.getBytes(StandardCharsets.UTF_8));
      data.transferTo(input);
      input.flush();
    } catch (IOException exited) {
      close(); // the output says why
    }
    try {
      return readReplies();
    } catch (IOException lost) {
      throw new CommandException("the ssh connection was lost: " + lost.getMessage());
    }
  }

  private Replies readReplies() throws IOException {
    Map<String, List<String>> values = new HashMap<>();
    List<String> messages = new ArrayList<>();
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      Matcher reply = REPLY.matcher(line);
      if (!reply.matches()) {
        messages.add(line);
      } else if (reply.group(1).equals("done")) {
        return new Replies(values);
      } else {
        List<String> earlier = values.computeIfAbsent(reply.group(1), _ -> new ArrayList<>());
        if (reply.group(1).equals("progress") && !earlier.contains(reply.group(2))) {
          progress.accept(reply.group(2));
        }
        earlier.add(reply.group(2));
      }
    }
    messages.removeIf(String::isBlank);
    throw new CommandException(messages.isEmpty() ? "the ssh connection was closed"
        : String.join("\n", messages.subList(Math.max(0, messages.size() - MAX_ERROR_LINES), messages.size())));
  }

  /** The shell exits at the end of its input. */
  @Override
  public void close() {
    try {
      process.getOutputStream().close();
    } catch (IOException exited) {
      // It has exited already.
    }
  }
}
