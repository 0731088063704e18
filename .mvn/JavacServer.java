import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** Runs javac for the script of that name beside this file, until Maven ends. Arguments: a directory, and Maven's pid. */
final class JavacServer {

  /** Javac's own exit code for a crash. */
  private static final int CRASHED = 4;

  private JavacServer() {}

  public static void main(String[] arguments) throws IOException {
    Path place = Path.of(arguments[0]);
    ProcessHandle.of(Long.parseLong(arguments[1])).orElseThrow().onExit().thenRun(() -> end(place));
    while (true) {
      // The pipe reaches EOF whenever no script has it open.
      try (BufferedReader requests = Files.newBufferedReader(place.resolve("requests"))) {
        requests.lines().map(line -> line.split(" ", 2))
            .forEach(request -> Thread.ofPlatform().start(() -> compile(place, request[0], request[1])));
      }
    }
  }

  private static void compile(Path place, String caller, String argumentFile) {
    int status = CRASHED;
    try {
      try (PrintWriter output = new PrintWriter(Files.newBufferedWriter(place.resolve(caller + ".output")))) {
        status = ToolProvider.findFirst("javac").orElseThrow().run(output, output, argumentFile);
      } finally {
        Files.move(Files.writeString(place.resolve(caller + ".new"), status + "\n"), place.resolve(caller + ".status"));
      }
    } catch (IOException failure) {
      // The scripts detect the exit and run javac themselves.
      end(place);
    }
  }

  private static void end(Path place) {
    try (Stream<Path> files = Files.list(place)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
      Files.delete(place);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } finally {
      Runtime.getRuntime().halt(0);
    }
  }
}
