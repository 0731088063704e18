package io.swarmd.testtools;

import java.io.PrintStream;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Tag;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Runs properties and seeded tests with new seeds until the time is over; {@code bin/search-seeds} starts it. The test that has
 * had the least time runs next, so a short search tries a little of everything.
 */
public final class SeedSearch {

  /** A property runs once with each of these multiples of its tries. */
  private static final List<Integer> FACTORS = List.of(1, 10, 100);
  /** This test checks all rules at once, so it gets as much time as this many others. */
  private static final String WHOLE_CLUSTER = "SimulationTest";
  private static final int WHOLE_CLUSTER_SHARES = 40;
  private static final Duration PROGRESS = Duration.ofMinutes(1);
  private static final int MAX_FINDING_LINES = 12;

  private final Launcher launcher = LauncherFactory.create();
  private final List<Target> targets;
  private final long firstSeed;
  private final LongSupplier nanos;
  private final PrintStream out;
  private final List<String> findings = new CopyOnWriteArrayList<>();

  SeedSearch(List<Class<?>> classes, long firstSeed, LongSupplier nanos, PrintStream out) {
    this.firstSeed = firstSeed;
    this.nanos = nanos;
    this.out = out;
    this.targets = classes.stream().flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .filter(method -> isProperty(method) || isSeeded(method)).sorted(Comparator.comparing(Method::toString))
        .map(Target::new).toList();
  }

  /** @param arguments the minutes, the first seed, and the names of the test classes */
  public static void main(String[] arguments) throws ClassNotFoundException {
    List<Class<?>> classes = new ArrayList<>();
    for (String name : List.of(arguments).subList(2, arguments.length)) {
      classes.add(Class.forName(name, false, SeedSearch.class.getClassLoader()));
    }
    PrintStream out = System.out;
    // Test output would bury the findings.
    System.setOut(new PrintStream(PrintStream.nullOutputStream()));
    SeedSearch search = new SeedSearch(classes, Long.parseLong(arguments[1]), System::nanoTime, out);
    // A search that is stopped early reports, too.
    Runtime.getRuntime().addShutdownHook(new Thread(search::report));
    System.exit(search.run(Duration.ofMinutes(Long.parseLong(arguments[0]))) ? 0 : 1);
  }

  private static boolean isProperty(Method method) {
    return method.isAnnotationPresent(Property.class) && method.getParameterCount() > 0;
  }

  private static boolean isSeeded(Method method) {
    return AnnotationSupport.findRepeatableAnnotations(method, Tag.class).stream().anyMatch(tag -> tag.value().equals(Seeds.TAG));
  }

  /** Returns whether nothing was found. */
  boolean run(Duration time) {
    out.printf("Searching %d tests for %d min, from seed %d.%n", targets.size(), time.toMinutes(), firstSeed);
    long began = nanos.getAsLong();
    long end = began + time.toNanos();
    long progress = began + PROGRESS.toNanos();
    for (Optional<Target> next = next(end); next.isPresent(); next = next(end)) {
      next.get().run();
      if (nanos.getAsLong() >= progress) {
        out.printf("After %d min: %s%n", Duration.ofNanos(nanos.getAsLong() - began).toMinutes(), totals());
        progress = nanos.getAsLong() + PROGRESS.toNanos();
      }
    }
    return findings.isEmpty();
  }

  void report() {
    targets.forEach(target -> out.println(target.searched()));
    out.println("In all: " + totals());
    findings.forEach(out::println);
  }

  private Optional<Target> next(long end) {
    long left = end - nanos.getAsLong();
    return targets.stream().filter(target -> target.fitsInto(left)).min(Comparator.comparingLong(Target::spentPerShare));
  }

  private String totals() {
    List<Target> properties = targets.stream().filter(target -> target.isProperty).toList();
    return "%d of %d properties had %d times their tries; %d seeds of %s, %d of other tests; %d found".formatted(
        properties.stream().filter(target -> target.runs == FACTORS.size()).count(), properties.size(), FACTORS.getLast(),
        targets.stream().filter(Target::isWholeCluster).mapToLong(target -> target.runs).sum(), WHOLE_CLUSTER,
        targets.stream().filter(target -> !target.isProperty && !target.isWholeCluster()).mapToLong(target -> target.runs).sum(),
        findings.size());
  }

  /** One test method. Each of its runs has the next seed. */
  private final class Target {

    private final Method method;
    private final boolean isProperty;
    private int runs;
    private long spent;
    private long lastRun;

    Target(Method method) {
      this.method = method;
      this.isProperty = isProperty(method);
    }

    boolean isWholeCluster() {
      return method.getDeclaringClass().getSimpleName().equals(WHOLE_CLUSTER);
    }

    long spentPerShare() {
      return isWholeCluster() ? spent / WHOLE_CLUSTER_SHARES : spent;
    }

    /** A run is never interrupted, so a long one does not begin shortly before the end. */
    boolean fitsInto(long left) {
      if (!isProperty || runs == 0) {
        return left > 0;
      }
      return runs < FACTORS.size() && lastRun * FACTORS.get(runs) / FACTORS.get(runs - 1) < left;
    }

    void run() {
      String seed = Long.toString(firstSeed + runs);
      // Surefire sets this, too. Tests find the files of their module by it.
      System.setProperty("basedir", RepeatCommand.moduleDirectory(method.getDeclaringClass()).toString());
      long began = nanos.getAsLong();
      Optional<Throwable> failure = isProperty ? runProperty(seed) : runSeeded(seed);
      lastRun = nanos.getAsLong() - began;
      spent += lastRun;
      failure.ifPresent(found -> {
        String repeat = RepeatCommand.of(method, isProperty
            ? PropertySeeds.options(seed, FACTORS.get(runs)) : "-D" + Seeds.SEED + "=" + seed);
        findings.add(repeat);
        out.println("FOUND in " + name() + ":");
        found.toString().lines().filter(line -> !line.startsWith(RepeatCommand.INTRODUCTION)).limit(MAX_FINDING_LINES)
            .forEach(line -> out.println("  " + line));
        out.println("  " + RepeatCommand.INTRODUCTION + repeat);
      });
      runs++;
    }

    private Optional<Throwable> runProperty(String seed) {
      System.setProperty(PropertySeeds.SEED, seed);
      System.setProperty(PropertySeeds.FACTOR, FACTORS.get(runs).toString());
      try {
        return execute("jqwik");
      } finally {
        System.clearProperty(PropertySeeds.SEED);
        System.clearProperty(PropertySeeds.FACTOR);
      }
    }

    private Optional<Throwable> runSeeded(String seed) {
      System.setProperty(Seeds.SEED, seed);
      try {
        return execute("junit-jupiter");
      } finally {
        System.clearProperty(Seeds.SEED);
      }
    }

    private Optional<Throwable> execute(String engine) {
      SummaryGeneratingListener listener = new SummaryGeneratingListener();
      launcher.execute(LauncherDiscoveryRequestBuilder.request().filters(EngineFilter.includeEngines(engine))
          // All modules share this class path, so the settings of one must not apply.
          .enableImplicitConfigurationParameters(false).configurationParameter("jqwik.database", "")
          .configurationParameter("jqwik.reporting.usejunitplatform", "true")
          .selectors(DiscoverySelectors.selectMethod(method.getDeclaringClass(), method)).build(), listener);
      TestExecutionSummary summary = listener.getSummary();
      if (summary.getTotalFailureCount() == 0 && summary.getTestsSucceededCount() == 0) {
        return Optional.of(new AssertionError("the test did not run"));
      }
      return summary.getFailures().stream().findFirst().map(TestExecutionSummary.Failure::getException);
    }

    String searched() {
      String what = isProperty ? FACTORS.subList(0, runs) + " times its tries" : runs + " runs";
      return runs == 0 ? name() + ": no time was left"
          : "%s: %s, seeds %d to %d".formatted(name(), what, firstSeed, firstSeed + runs - 1);
    }

    private String name() {
      return method.getDeclaringClass().getSimpleName() + "#" + method.getName();
    }
  }
}
