package io.swarmd.web.change;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Resources;
import io.swarmd.api.TaskSpec;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.model.resource.Amounts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Applies the fields of the edit dialog to a task's spec: image, limits and variables. */
final class ServiceEdit {

  private ServiceEdit() {}

  /** Returns the equivalent flags of swarmctl, with a placeholder for the value of each variable. */
  static List<String> apply(Fields fields, TaskSpec.Builder task) {
    if (!task.hasContainer()) {
      throw Failure.invalid("service: it has no container to edit");
    }
    List<String> flags = new ArrayList<>();
    if (fields.has("image")) {
      task.getContainerBuilder().setImage(fields.text("image"));
      Collections.addAll(flags, "--image", fields.text("image"));
    }
    Resources limits = task.getResources().getLimits();
    fields.optionalText("cpus").map(ServiceEdit::nanoCpus).filter(nanos -> nanos != limits.getNanoCpus()).ifPresent(nanos -> {
      task.getResourcesBuilder().getLimitsBuilder().setNanoCpus(nanos);
      Collections.addAll(flags, "--limit-cpu", Amounts.cpus(nanos));
    });
    fields.optionalText("memory").map(ServiceEdit::bytes).filter(bytes -> bytes != limits.getMemoryBytes()).ifPresent(bytes -> {
      task.getResourcesBuilder().getLimitsBuilder().setMemoryBytes(bytes);
      Collections.addAll(flags, "--limit-memory", Amounts.compactBytes(bytes));
    });
    editVariables(fields, task.getContainerBuilder(), flags);
    return flags;
  }

  /** Keeps their order, as another order alone would replace the tasks. */
  private static void editVariables(Fields fields, ContainerSpec.Builder container, List<String> flags) {
    List<String> variables = new ArrayList<>(container.getEnvList());
    for (String name : fields.texts("remove")) {
      variables.removeIf(variable -> nameOf(variable).equals(name));
      Collections.addAll(flags, "--env-rm", name);
    }
    fields.pairs("set").forEach((name, value) -> {
      if (!name.matches("[^=\\s\\p{Cntrl}]+")) {
        throw Fields.expected("set", "a variable name without spaces and =");
      }
      String assignment = name + "=" + value;
      variables.replaceAll(variable -> nameOf(variable).equals(name) ? assignment : variable);
      if (!variables.contains(assignment)) {
        variables.add(assignment);
      }
      Collections.addAll(flags, "--env-add", name + "=VALUE");
    });
    container.clearEnv().addAllEnv(variables);
  }

  static String nameOf(String variable) {
    return variable.split("=", 2)[0];
  }

  private static long nanoCpus(String text) {
    if (!text.matches("|\\d{1,6}|\\d{0,6}\\.\\d{1,9}")) {
      throw Fields.expected("cpus", "a number such as 0.5");
    }
    return text.isEmpty() ? 0 : Amounts.parseCpus(text);
  }

  private static long bytes(String text) {
    return text.isEmpty() ? 0 : Amounts.parseBytes(text).orElseThrow(() -> Fields.expected("memory", "an amount such as 512M"));
  }
}
