package io.swarmd.testtools.program;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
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

  /** Call this once before a training. Returns the directory of the caches. */
  public Path prepareTraining(Path jar) throws IOException {
    CacheableJars.prepare(jar.resolveSibling("lib"));
    NativeCode.unpack(jar.resolveSibling("lib"));
    Path start = Files.createDirectories(jar.resolveSibling("start"));
    try (DirectoryStream<Path> unfinished = Files.newDirectoryStream(start, "*.new*")) {
      for (Path file : unfinished) {
        Files.delete(file);
      }
    }
    return start;
  }

  /**
   * Runs the program so that the JVM records the classes it loads and the profiles of their methods, and saves them when it ends.
   * The output is written to a log next to the cache.
   *
   * @param profile of {@code swarmd}; empty for a program with one cache
   */
  public ProcessBuilder trainingRun(Path jar, String profile, String main, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(java(), "@" + root.resolve("bin").resolve(name + ".options")));
    if (!profile.isEmpty()) {
      command.add("@" + root.resolve("bin").resolve(name + "-" + profile + ".options"));
    }
    if (CLASSES_ONLY) {
      command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:-AOTRecordTraining"));
    }
    command.addAll(List.of("-Djava.library.path=" + jar.resolveSibling("lib"),
        "-XX:AOTCacheOutput=" + file(jar, profile, ".new"), "-cp", jar.toString(), main));
    command.addAll(arguments);
    return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(file(jar, profile, ".log").toFile());
  }

  /** Both profiles of a manager use the cache that is named after the program. */
  private Path file(Path jar, String profile, String suffix) {
    return jar.resolveSibling("start").resolve((profile.equals("worker") ? name + "-worker" : name) + suffix);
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
  public void installCache(Path jar, String profile) throws IOException {
    Files.move(file(jar, profile, ".new"), file(jar, profile, ".aot"), StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
    Files.writeString(jar.resolveSibling("start").resolve("java"), java() + "\n");
  }

  /**
   * The same as {@link #installCache}, for long-running programs. If a file was written in one piece, Linux loads it into memory
   * in large pieces as soon as one byte is read. Such pieces of 2 MiB, as the JVM writes them, use 25 MiB more than a node needs.
   * Reading smaller pieces takes a little longer.
   *
   * @return false if the training has not finished that cache
   */
  public boolean installCacheInChunks(Path jar, String profile) throws IOException {
    Path made = file(jar, profile, ".new");
    // Java deletes its recording once the cache is complete.
    if (Files.deleteIfExists(file(jar, profile, ".new.config")) || Files.notExists(made)) {
      Files.deleteIfExists(made);
      Files.deleteIfExists(file(jar, profile, ".aot"));
      return false;
    }
    Path whole = Files.move(made, file(jar, profile, ".new.whole"), StandardCopyOption.REPLACE_EXISTING);
    copyInChunks(whole, made);
    Files.delete(whole);
    installCache(jar, profile);
    return true;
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
