package io.swarmd.swarmctl.label;

import io.swarmd.model.label.Label.Target;
import io.swarmd.model.label.LabelWarnings;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import java.util.LinkedHashMap;
import java.util.Map;

/** The flag for labels of a new object. */
public final class NewLabels {

  public static final Flag FLAG = Flag.list("--label", "labels (key=value)");

  private NewLabels() {}

  /** Returns the labels, and warns of those that have no effect on the object. */
  public static Map<String, String> of(Invocation in, Target target) {
    Map<String, String> labels = of(in);
    in.warn(LabelWarnings.of(target, labels));
    return labels;
  }

  /** @throws UsageException for a label without a value */
  public static Map<String, String> of(Invocation in) {
    Map<String, String> labels = new LinkedHashMap<>();
    for (String label : in.list(FLAG.name())) {
      String[] parts = label.split("=", 2);
      if (parts.length < 2) {
        throw new UsageException("malformed label: " + label);
      }
      labels.put(parts[0], parts[1]);
    }
    return labels;
  }
}
