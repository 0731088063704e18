package io.swarmd.network.names.standby;

import io.swarmd.agent.process.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The command line of the standby: a shell that waits, followed by the JVM that replaces it. */
final class StandbyCommand {

  /** Later releases must keep this class, because an earlier daemon's shell may start their jars. */
  private static final String MAIN_CLASS = "io.swarmd.network.names.StandbyServer";

  /** The daemon's start-up cache, and the options that it must match. */
  private static final Pattern INHERITED = Pattern.compile("-XX:[+-]?(AOTCache=.*|UseCompactObjectHeaders"
      + "|UnlockDiagnosticVMOptions|ArchiveRelocationMode=.*|AOTAdapterCaching|AOTStubCaching)");

  /** Java exits if the objects of the cache do not fit into the initial heap, so that is as large as the daemon's. */
  private static final List<String> OPTIONS = List.of("--enable-native-access=ALL-UNNAMED",
      "--sun-misc-unsafe-memory-access=allow", "-XX:+UseSerialGC", "-Xms48m", "-Xmx512m", "-XX:TieredStopAtLevel=1",
      "-XX:+ExitOnOutOfMemoryError", "-XX:-UsePerfData", "-XX:+DisableAttachMechanism", "-Xlog:disable",
      "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider", "-Dslf4j.internal.verbosity=ERROR");

  private StandbyCommand() {}

  /** The process gets its own session, so that signals to the daemon's process group do not reach it. */
  static List<String> arguments() throws IOException {
    if (!ClassLoader.getSystemClassLoader().equals(StandbyCommand.class.getClassLoader())) {
      throw new IOException("the jars of swarmd are not on the class path of this program");
    }
    // Without --norc, bash takes a socket as its input for a remote login.
    List<String> command = new ArrayList<>(List.of(find("setsid"), find("bash"), "--norc", "-c", "eval \"$SCRIPT\"",
        "dns-standby", find("setpriv"), "--no-new-privs", find(System.getProperty("java.home") + "/bin/java")));
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream().filter(INHERITED.asMatchPredicate()).forEach(command::add);
    command.addAll(OPTIONS);
    command.add(MAIN_CLASS);
    return command;
  }

  /** The script is passed in the environment, which needs no file and keeps the output of ps short. */
  static List<String> environment() throws IOException {
    try (InputStream script = StandbyCommand.class.getResourceAsStream("wait.sh")) {
      return List.of("SCRIPT=" + new String(script.readAllBytes(), StandardCharsets.UTF_8), "PATH=" + Programs.DEFAULT_PATH,
          "CLASSPATH=" + System.getProperty("java.class.path"), "LANG=C.UTF-8", "MALLOC_ARENA_MAX=2");
    }
  }

  private static String find(String program) throws IOException {
    return Programs.find(program, Programs.DEFAULT_PATH).orElseThrow(() -> new IOException(program + " is not installed"))
        .toString();
  }
}
