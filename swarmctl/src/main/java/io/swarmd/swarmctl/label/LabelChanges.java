package io.swarmd.swarmctl.label;

import io.swarmd.model.label.Label.Target;
import io.swarmd.model.label.LabelWarnings;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.text.Pairs;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Flags that add and remove labels, as docker has them. */
public final class LabelChanges {

  private static final Flag ADD =
      Flag.text("--label-add", "add or update a label (key=value); may be repeated");
  private static final Flag REMOVE = Flag.text("--label-rm", "remove a label; may be repeated");

  public static final List<Flag> FLAGS = List.of(ADD, REMOVE);

  private LabelChanges() {}

  /** Returns the labels after the changes, and warns of those that have no effect on the object. */
  public static Map<String, String> of(Invocation in, Target target, Map<String, String> labels) {
    Map<String, String> changed = new LinkedHashMap<>(labels);
    in.each(REMOVE.name()).forEach(changed::remove);
    changed.putAll(Pairs.parse(in.each(ADD.name())));
    in.warn(LabelWarnings.of(target, changed));
    return changed;
  }
}
