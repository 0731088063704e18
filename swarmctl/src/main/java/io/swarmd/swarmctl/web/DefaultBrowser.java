package io.swarmd.swarmctl.web;

import io.swarmd.swarmctl.command.Invocation;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Opens links in the user's browser, if there is one. */
public final class DefaultBrowser {

  private static final String EXPLORER = "explorer";

  private DefaultBrowser() {}

  /** Other users can read command lines, so the browser gets a private file that redirects to the link. */
  static void open(Invocation in, String link) {
    program(in).ifPresent(program -> {
      try {
        Path file = Files.createTempFile("swarmctl-web", ".html");
        file.toFile().deleteOnExit();
        Files.writeString(file, "<!doctype html><meta http-equiv=\"refresh\" content=\"0;url=" + link + "\">\n");
        start(List.of(program, file.toString()));
      } catch (IOException missing) {
        in.err().println("Cannot start a browser with " + program + ": open the link yourself.");
      }
    });
  }

  /** Whether the user would see a browser of this machine. Over SSH, only a forwarded display shows one. */
  public static boolean isAvailable(Invocation in) {
    if (program(in).isEmpty()) {
      return false;
    }
    return !isSet(in, "SSH_CONNECTION") || isSet(in, "BROWSER") || isSet(in, "DISPLAY");
  }

  private static boolean isSet(Invocation in, String variable) {
    return in.variable(variable).filter(value -> !value.isEmpty()).isPresent();
  }

  /** Opens a link that is no secret, and returns whether a program was started. A sandboxed browser could not read a file. */
  public static boolean openPublic(Invocation in, String link) {
    Optional<String> program = program(in);
    if (program.isEmpty()) {
      return false;
    }
    try {
      // Explorer splits its argument at equals signs.
      start(program.get().equals(EXPLORER) ? List.of("rundll32", "url.dll,FileProtocolHandler", link)
          : List.of(program.get(), link));
      return true;
    } catch (IOException missing) {
      return false;
    }
  }

  private static void start(List<String> command) throws IOException {
    new ProcessBuilder(command).redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD).start();
  }

  private static Optional<String> program(Invocation in) {
    String system = System.getProperty("os.name");
    return in.variable("BROWSER").filter(name -> !name.isEmpty()).or(() -> system.startsWith("Windows") ? Optional.of(EXPLORER)
        : system.startsWith("Mac") ? Optional.of("open")
        : in.variable("DISPLAY").or(() -> in.variable("WAYLAND_DISPLAY")).map(_ -> "xdg-open"));
  }
}
