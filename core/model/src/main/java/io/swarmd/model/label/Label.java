package io.swarmd.model.label;

import io.swarmd.api.Annotations;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.container.ContainerSetting;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/** One row of {@link KnownLabels}. Only that class sets its properties, while it builds the list. */
public final class Label {

  public static final String PREFIX = "swarmd.";
  /** The values of a label that switches a feature on. */
  static final String SWITCH = "`true`, `false`";

  /** The object that a label belongs on. */
  public enum Target {
    SERVICE, CONTAINER, TASK, NODE, ENGINE, NETWORK, VOLUME, SECRET, CONFIG, RESOURCE, CLUSTER
  }

  /** Whether members of teams may set a label. {@code MemberLabels} has a rule for each one that is checked. */
  public enum MemberAccess {
    FREE, CHECKED, FORBIDDEN
  }

  private final String name;
  private final Target target;
  private final String values;
  private final String help;
  private MemberAccess members = MemberAccess.FORBIDDEN;
  private boolean versioned = true;
  private boolean advised;
  Function<ServiceSpec, Optional<String>> validator = _ -> Optional.empty();
  Optional<BiPredicate<ServiceSpec, Annotations>> sameEffect = Optional.empty();
  Optional<ContainerSetting<?>> setting = Optional.empty();

  Label(String name, Target target, String values, String help) {
    this.name = name;
    this.target = target;
    this.values = values;
    this.help = help;
  }

  /** Whether any label begins with {@link #PREFIX}. Callers check this first, so that plain objects do not load the list. */
  public static boolean anyIn(Map<String, String> labels) {
    return !labels.isEmpty() && labels.keySet().stream().anyMatch(name -> name.startsWith(PREFIX));
  }

  Label members(MemberAccess access) {
    members = access;
    return this;
  }

  Label unversioned() {
    versioned = false;
    return this;
  }

  Label advised() {
    advised = true;
    return this;
  }

  /** @param rule returns why managers reject a spec. It runs also without this label, so it can check a group of labels. */
  Label validatedBy(Function<ServiceSpec, Optional<String>> rule) {
    validator = rule;
    return this;
  }

  Label rejectedUnless(Predicate<String> valid, String problem) {
    return validatedBy(spec -> Optional.ofNullable(spec.getAnnotations().getLabelsMap().get(name)).filter(valid.negate())
        .map(value -> "label " + name + ": '" + value + "' " + problem));
  }

  /** @param same whether a spec has the same effect as the annotations that a task was created with */
  Label replacesTasksUnless(BiPredicate<ServiceSpec, Annotations> same) {
    sameEffect = Optional.of(same);
    return this;
  }

  public String name() {
    return name;
  }

  public Target target() {
    return target;
  }

  /** Valid values or examples, in Markdown. Empty if only swarmd sets the label. */
  public String values() {
    return values;
  }

  /** One line, in Markdown. */
  public String help() {
    return help;
  }

  public boolean isSetByUsers() {
    return !values.isEmpty();
  }

  public boolean isSwitch() {
    return values.equals(SWITCH);
  }

  public MemberAccess members() {
    return members;
  }

  /** Whether changing only this label creates a new service version. */
  public boolean isVersioned() {
    return versioned;
  }

  /** Whether managers may have advice for a service with this label. */
  public boolean isAdvised() {
    return advised;
  }

  public boolean replacesTasks() {
    return sameEffect.isPresent();
  }

  public Optional<ContainerSetting<?>> setting() {
    return setting;
  }
}
