package io.swarmd.model.label;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.image.PruneRecord;
import io.swarmd.model.label.Label.Target;
import io.swarmd.model.text.ClosestWord;
import io.swarmd.model.text.VisibleText;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Warns of {@code swarmd.*} labels that are accepted but have no effect: unknown, misplaced or with a wrong value. Pure. */
public final class LabelWarnings {

  private static final int MAX_WARNINGS = 20;
  private static final int MAX_QUOTED_LENGTH = 80;

  private LabelWarnings() {}

  /** A quick check: if it is false, the service gets no warning. */
  public static boolean concerns(ServiceSpec spec) {
    ContainerSpec container = spec.getTask().getContainer();
    return concerns(spec.getAnnotations().getLabelsMap()) || concerns(container.getLabelsMap())
        || container.getMountsList().stream().anyMatch(mount -> concerns(mount.getVolumeOptions().getLabelsMap()));
  }

  private static boolean concerns(Map<String, String> labels) {
    return !labels.isEmpty() && labels.keySet().stream().anyMatch(LabelWarnings::mayBeOurs);
  }

  private static boolean mayBeOurs(String name) {
    return name.regionMatches(true, 0, "swarm", 0, "swarm".length());
  }

  /** Checks the labels of a service, of its containers and of the volumes that it mounts. */
  public static List<String> of(ServiceSpec spec) {
    ContainerSpec container = spec.getTask().getContainer();
    return Stream.concat(
        Stream.of(of(Target.SERVICE, spec.getAnnotations().getLabelsMap()), of(Target.CONTAINER, container.getLabelsMap())),
        container.getMountsList().stream().map(mount -> of(Target.VOLUME, mount.getVolumeOptions().getLabelsMap())))
        .flatMap(List::stream).distinct().limit(MAX_WARNINGS).toList();
  }

  public static List<String> of(Target target, Map<String, String> labels) {
    return labels.keySet().stream().filter(name -> name.startsWith(Label.PREFIX) || hasMistypedPrefix(name)).sorted()
        .flatMap(name -> problem(target, name, labels.get(name)).map(text -> "label " + quoted(name) + text).stream())
        .limit(MAX_WARNINGS).toList();
  }

  /** Other programs have labels that begin with {@code swarm.}, so the rest must be exactly one of ours. */
  private static boolean hasMistypedPrefix(String name) {
    if (!mayBeOurs(name)) {
      return false;
    }
    String suggested = withPrefix(name);
    return suggested.startsWith(Label.PREFIX)
        && KnownLabels.all().stream().anyMatch(label -> label.isSetByUsers() && label.name().equals(suggested));
  }

  private static String withPrefix(String name) {
    return name.replaceFirst("(?i)^swarmd?[._-]", Label.PREFIX);
  }

  private static Optional<String> problem(Target target, String name, String value) {
    // Two labels may have one name. The one of this object comes first.
    Comparator<Label> ownFirst = Comparator.comparing(label -> label.target() != target);
    Optional<Label> found = KnownLabels.all().stream().filter(label -> label.name().equals(name)).sorted(ownFirst).findFirst();
    if (found.isEmpty()) {
      return Optional.of(" is unknown and has no effect" + suggestion(target, withPrefix(name), ownFirst));
    }
    Label label = found.get();
    if (label.target() != target && !(target == Target.CLUSTER && name.equals(PruneRecord.LABEL))) {
      return Optional.of(" has no effect on a " + word(target) + ": "
          + (label.isSetByUsers() ? "set it on " + place(label) : "only swarmd sets it"));
    }
    // For a setting, a blank value means that it is not set, and managers reject other wrong values.
    return !label.isSwitch() || label.setting().isPresent() || KnownLabels.isBoolean(value) ? Optional.empty()
        : Optional.of(": '" + quoted(value) + "' counts as " + label.name().equals(VolumeNames.LABEL)
            + ": write true or false");
  }

  private static String suggestion(Target target, String name, Comparator<Label> order) {
    List<Label> settable = KnownLabels.all().stream().filter(Label::isSetByUsers).sorted(order).toList();
    List<String> words = settable.stream().map(label -> label.name().substring(Label.PREFIX.length())).toList();
    String input = quoted(name).substring(Label.PREFIX.length());
    return ClosestWord.to(input, words).or(() -> words.stream().filter(word -> isLongFormOf(input, word)).findFirst())
        .map(word -> settable.get(words.indexOf(word)))
        .map(suggested -> ": did you mean " + suggested.name() + (suggested.target() == target ? "" : ", on " + place(suggested))
            + "?")
        .orElse("");
  }

  /** Such as {@code schedule.timezone} for {@code schedule.zone}. */
  private static boolean isLongFormOf(String input, String word) {
    int last = word.lastIndexOf('.') + 1;
    return last > 0 && input.startsWith(word.substring(0, last)) && input.substring(last).contains(word.substring(last));
  }

  private static String place(Label label) {
    return label.target() == Target.SERVICE ? "the service (deploy.labels in a Compose file)" : "a " + word(label.target());
  }

  private static String word(Target target) {
    return target.name().toLowerCase(Locale.ROOT);
  }

  private static String quoted(String text) {
    return VisibleText.value(text.length() <= MAX_QUOTED_LENGTH ? text : text.substring(0, MAX_QUOTED_LENGTH) + "...");
  }
}
