package io.swarmd.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.process.ProcessExecutor.InheritedSignals;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("longer")
class InheritedSignalsTest {

  /** Prints how a shell ends that sends itself SIGINT: by the signal, or not at all. */
  public static final class Parent {
    public static void main(String... arguments) throws Exception {
      if (arguments.length > 0) {
        InheritedSignals.resetForChildren();
      }
      new ProcessBuilder("sh", "-c", "kill -INT $PPID").start().waitFor();
      System.out.print(new ProcessBuilder("sh", "-c", "kill -INT $$; exit 7").start().waitFor());
    }
  }

  /** Starts a process with the ignored signals that a shell without job control sets for background commands. */
  private static String childOfOneInTheBackground(String... arguments) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process process = new ProcessBuilder("sh", "-c", "trap '' INT; exec \"$@\"", "sh", java,
        "--enable-native-access=ALL-UNNAMED", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
        Parent.class.getName(), String.join(" ", arguments)).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void tasksOfADaemonInTheBackgroundHearTheSignal() throws Exception {
    assertThat(childOfOneInTheBackground("keep")).isEqualTo("130");
  }
}
