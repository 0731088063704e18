package io.swarmd.swarmctl.service.option;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfig;
import io.swarmd.model.time.Durations;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.UsageException;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Options for updates and rollbacks (control sheet, 18.2). */
final class UpdateOptions {

  static final List<Option> SHARED = Option.all(
      new UpdateOptions("update", "pause, continue, rollback", ServiceSpec.Builder::hasUpdate,
          ServiceSpec.Builder::getUpdateBuilder).options(),
      new UpdateOptions("rollback", "pause, continue", ServiceSpec.Builder::hasRollback,
          ServiceSpec.Builder::getRollbackBuilder).options());

  private final String kind;
  private final String failureActions;
  private final Predicate<ServiceSpec.Builder> present;
  private final Function<ServiceSpec.Builder, UpdateConfig.Builder> config;

  private UpdateOptions(String kind, String failureActions, Predicate<ServiceSpec.Builder> present,
      Function<ServiceSpec.Builder, UpdateConfig.Builder> config) {
    this.kind = kind;
    this.failureActions = failureActions;
    this.present = present;
    this.config = config;
  }

  private List<Option> options() {
    String which = " (" + kind + ")";
    return List.of(
        dockers(Flag.span(name("monitor"), Durations.format(UpdateRule.DEFAULT_MONITOR),
            "time to monitor each task for failure" + which),
            (given, c) -> c.setMonitor(given.span())),
        dockers(Flag.text(name("max-failure-ratio"), "0", "failure ratio to tolerate, 0 to 1" + which),
            (given, c) -> c.setMaxFailureRatio(given.read(UpdateOptions::ratio))),
        dockers(Flag.text(name("failure-action"), "pause", "action on failure: " + failureActions + which)
            .oneOf(failureActions.split(", ")),
            (given, c) -> c.setFailureAction(given.read(this::action))),
        originals(Flag.text(name("on-failure"), "pause", "as " + name("failure-action"))
            .oneOf(failureActions.split(", ")),
            (given, c) -> c.setFailureAction(onFailure(given))),
        originals(Flag.unsigned(name("parallelism"), "0", "maximum tasks replaced at once, 0 for all" + which),
            (given, c) -> c.setParallelism(given.number())),
        originals(Flag.span(name("delay"), "0s", "delay between tasks" + which),
            (given, c) -> c.setDelay(given.span())),
        originals(Flag.text(name("order"), "stop-first", "stop-first or start-first" + which)
            .oneOf("stop-first", "start-first"),
            (given, c) -> c.setOrder(order(given))));
  }

  private String name(String setting) {
    return "--" + kind + "-" + setting;
  }

  /** Creates a flag of docker, with docker's default of one task at a time. */
  private Option dockers(Flag flag, BiConsumer<OptionValue, UpdateConfig.Builder> effect) {
    return new Option(flag, (given, spec) -> {
      boolean begins = !present.test(spec);
      UpdateConfig.Builder changed = config.apply(spec);
      if (begins) {
        changed.setParallelism(1);
      }
      effect.accept(given, changed);
    });
  }

  /** Creates a flag of SwarmKit, with SwarmKit's default of all tasks at once. */
  private Option originals(Flag flag, BiConsumer<OptionValue, UpdateConfig.Builder> effect) {
    Option dockers = dockers(flag, effect);
    return new Option(flag, (given, spec) -> {
      if (given.dockers()) {
        dockers.effect().accept(given, spec);
      } else {
        effect.accept(given, config.apply(spec));
      }
    });
  }

  private UpdateConfig.FailureAction onFailure(OptionValue given) {
    try {
      return action(given.text());
    } catch (IllegalArgumentException unknown) {
      throw new UsageException(given.flag().name() + " value must be pause or continue");
    }
  }

  private UpdateConfig.FailureAction action(String text) {
    if (!List.of(failureActions.split(", ")).contains(text)) {
      throw new IllegalArgumentException("must be one of " + failureActions);
    }
    return UpdateConfig.FailureAction.valueOf(text.toUpperCase(Locale.ROOT));
  }

  private static UpdateConfig.UpdateOrder order(OptionValue given) {
    return switch (given.text()) {
      case "stop-first" -> UpdateConfig.UpdateOrder.STOP_FIRST;
      case "start-first" -> UpdateConfig.UpdateOrder.START_FIRST;
      default -> throw new UsageException(given.flag().name() + " value must be stop-first or start-first");
    };
  }

  private static float ratio(String text) {
    if (!text.matches("[0-9]*\\.?[0-9]+") || Float.parseFloat(text) > 1) {
      throw new IllegalArgumentException("must be a number from 0 to 1");
    }
    return Float.parseFloat(text);
  }
}
