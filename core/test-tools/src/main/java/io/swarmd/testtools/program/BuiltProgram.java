package io.swarmd.testtools.program;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A built program of this project, in {@code bin}; it uses the jar of the module with the same name.
 *
 * @param root directory of the project
 * @param name such as {@code swarmd}
 * @param options for its JVM
 */
public record BuiltProgram(Path root, String name, String options) {

  /** Whether start-up caches are only for tests. These run without the optimizing compiler, so training it would be wasted. */
  public static final boolean CLASSES_ONLY = Boolean.getBoolean("start-up-cache.classes-only");

  /** Limits its use of memory, because many programs share the machine with the tests. They share its disk too. */
  private static final String SMALL = "-XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xmx256m -Dswarmd.disk.never-nearly-full=true";
  /**
   * The training run is short, and must optimize its hot methods to record their profiles, even if the program's options delay
   * that.
   */
  private static final List<String> EARLY_THRESHOLDS = List.of("-XX:Tier4InvocationThreshold=5000",
      "-XX:Tier4MinInvocationThreshold=600", "-XX:Tier4CompileThreshold=15000", "-XX:Tier4BackEdgeThreshold=40000",
      "-XX:Tier0InvokeNotifyFreqLog=7", "-XX:Tier0BackedgeNotifyFreqLog=10",
      "-XX:Tier2InvokeNotifyFreqLog=7", "-XX:Tier2BackedgeNotifyFreqLog=11");

  /** A program of this version. */
  public BuiltProgram(String name) {
    this(Checkout.ROOT, name);
  }

  public BuiltProgram(Path root, String name) {
    this(root, name, SMALL);
  }

  /** The same program with another JVM option. */
  public BuiltProgram with(String option) {
    return new BuiltProgram(root, name, options + " " + option);
  }

  /** The command that starts it as a user would, but with a small heap. Its arguments follow. */
  public List<String> command() {
    return List.of("env", name.toUpperCase(Locale.ROOT) + "_JAVA_OPTS=" + options, root.resolve("bin").resolve(name).toString());
  }

  /**
   * Starts the program so that the JVM records the classes it loads and the profiles of their methods, and saves them when it
   * ends. The output is written to {@code rehearsal.log} next to the cache.
   */
  public Process startTrainingRun(Path jar, String main, List<String> arguments) throws IOException {
    return startTrainingRun(jar, main, arguments, Map.of());
  }

  /** The same with additional environment variables. */
  public Process startTrainingRun(Path jar, String main, List<String> arguments, Map<String, String> variables)
      throws IOException {
    CacheableJars.prepare(jar.resolveSibling("lib"));
    NativeCode.unpack(jar.resolveSibling("lib"));
    Path start = Files.createDirectories(jar.resolveSibling("start"));
    List<String> command = new ArrayList<>(List.of(java(), "@" + root.resolve("bin").resolve(name + ".options")));
    command.addAll(CLASSES_ONLY ? List.of("-XX:TieredStopAtLevel=1", "-XX:-AOTRecordTraining") : EARLY_THRESHOLDS);
    command.addAll(List.of("-Djava.library.path=" + jar.resolveSibling("lib"),
        "-XX:AOTCacheOutput=" + start.resolve("new.aot"), "-cp", jar.toString(), main));
    command.addAll(arguments);
    ProcessBuilder training = new ProcessBuilder(command);
    training.environment().putAll(variables);
    return training.redirectErrorStream(true).redirectOutput(start.resolve("rehearsal.log").toFile()).start();
  }

  /** Starts a run that lists its classes in {@code start/classes.txt}. From that list, any JVM can create its own cache. */
  public Process startListingRun(Path jar, String main, List<String> arguments, Map<String, String> variables)
      throws IOException {
    List<String> command = new ArrayList<>(List.of(java(), "@" + root.resolve("bin").resolve(name + ".options"), "-Xshare:off",
        "-XX:DumpLoadedClassList=" + jar.resolveSibling("start/classes.txt"), "-cp", jar.toString(), main));
    command.addAll(arguments);
    ProcessBuilder listing = new ProcessBuilder(command);
    listing.environment().putAll(variables);
    return listing.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
  }

  /**
   * Moves the recorded cache to where the program loads it. A program that starts meanwhile finds either the old or the new file
   * complete.
   */
  public void installCache(Path jar) throws IOException {
    Path start = jar.resolveSibling("start");
    Files.move(start.resolve("new.aot"), start.resolve(name + ".aot"), StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
    Files.writeString(start.resolve("java"), java() + "\n");
  }

  /**
   * The same as {@link #installCache}, for long-running programs. If a file was written in one piece, Linux loads it into memory
   * in large pieces as soon as one byte is read. Such pieces of 2 MiB, as the JVM writes them, use 25 MiB more than a node needs.
   * Reading smaller pieces takes a little longer.
   */
  public void installCacheInChunks(Path jar) throws IOException {
    Path made = jar.resolveSibling("start").resolve("new.aot");
    Path whole = Files.move(made, made.resolveSibling("whole.aot"), StandardCopyOption.REPLACE_EXISTING);
    copyInChunks(whole, made);
    Files.delete(whole);
    installCache(jar);
  }

  private static void copyInChunks(Path from, Path to) throws IOException {
    byte[] piece = new byte[16 << 10];
    try (InputStream whole = Files.newInputStream(from); OutputStream pieces = Files.newOutputStream(to)) {
      for (int read = whole.read(piece); read >= 0; read = whole.read(piece)) {
        pieces.write(piece, 0, read);
      }
    }
  }

  /** The JVM of the build, or the one in the package. */
  private static String java() {
    return System.getProperty("program.java", Path.of(System.getProperty("java.home"), "bin", "java").toString());
  }
}
