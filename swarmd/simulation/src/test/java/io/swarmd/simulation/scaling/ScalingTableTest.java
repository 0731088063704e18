package io.swarmd.simulation.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies and prints the table for testing/bench/README.md. */
@SuppressWarnings("UnnecessaryLambda") // they name the columns of the table
@Tag("longer")
class ScalingTableTest {

  private static final int SEEDS = 20;
  private static final int HOUR = 3_600;
  private static final int JUMP = 300;
  private static final IntToDoubleFunction UP_AND_BACK = second -> second >= JUMP && second < JUMP + 1_200 ? 10 : 2;
  private static final Consumer<LoadedService> PLAIN = service -> { };
  private static final Consumer<LoadedService> BUSY_AT_STARTUP = service -> service.busyAtStartup = true;

  private static List<LoadedService> runs(
      long first, double reserved, Consumer<LoadedService> kind, int seconds, IntToDoubleFunction load) {
    return LongStream.rangeClosed(1, SEEDS).mapToObj(seed -> {
      LoadedService service = new LoadedService(seed, first,
          spec -> spec.getTaskBuilder().getResourcesBuilder().getReservationsBuilder().setNanoCpus((long) (reserved * 1e9)));
      kind.accept(service);
      service.run(seconds, load);
      return service;
    }).toList();
  }

  private static long median(List<LoadedService> runs, ToLongFunction<LoadedService> figure) {
    return runs.stream().mapToLong(figure).sorted().skip(SEEDS / 2).findFirst().orElseThrow();
  }

  private static void row(String load, long needed, long mostAllowed, long turnsAllowed, List<LoadedService> runs) {
    long most = runs.stream().mapToLong(LoadedService::maxCount).max().orElseThrow();
    long turns = median(runs, LoadedService::reversals);
    System.out.println("| " + load + " | " + needed + " | " + most + " | " + turns + " | "
        + runs.stream().mapToLong(LoadedService::reversals).max().orElseThrow() + " |");
    assertThat(runs).allSatisfy(run -> assertThat(run.maxCount()).as(load).isBetween((long) (needed * 0.85), mostAllowed));
    assertThat(turns).as(load).isLessThanOrEqualTo(turnsAllowed);
  }

  @Test
  @Tag("automation-14")
  void aFivefoldLoadIsFollowedUpAndDown() {
    List<LoadedService> runs = runs(3, 1, PLAIN, 2_400, UP_AND_BACK);
    row("2 to 10 processors and back", 15, 18, 1, runs);
    long seconds = median(runs, run -> run.reached(0.9 * 15) - JUMP);
    System.out.println("90% of the need was asked for after " + seconds + " s");
    assertThat(seconds).isLessThanOrEqualTo(360);
    assertThat(runs).allSatisfy(run -> assertThat(run.count()).isBetween(3L, 4L));
  }

  @Test
  void startupLoadCausesNoScaleUp() {
    row("the same; new tasks burn a processor for 30 s", 15, 18, 1, runs(3, 1, BUSY_AT_STARTUP, 2_400, UP_AND_BACK));
  }

  @Test
  void targetIsRelativeToReservation() {
    row("the same; a task reserves 0.25 processors", 58, 70, 1, runs(12, 0.25, PLAIN, 2_400, UP_AND_BACK));
  }

  @Test
  @Tag("automation-15")
  void steadyLoadCausesNoReversal() {
    row("steady, with that burning", 7, 8, 0, runs(7, 1, BUSY_AT_STARTUP, HOUR, second -> 4.5));
  }

  @Test
  void shortPeaksDoNotMakeItFlap() {
    row("a peak for one minute in four", 12, 14, 1, runs(3, 1, PLAIN, HOUR, second -> second % 240 < 180 ? 2 : 8));
  }

  @Test
  void waveCausesOneReversal() {
    row("a wave of an hour", 18, 21, 1, runs(3, 1, PLAIN, HOUR, second -> 7 - 5 * Math.cos(2 * Math.PI * second / HOUR)));
  }

  @Test
  void queuedWorkCausesScaleUp() {
    row("a jump, and unserved work queues", 15, 32, 1, runs(3, 1, service -> service.queues = true, 2_400, UP_AND_BACK));
  }
}
