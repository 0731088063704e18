package io.swarmd.model.expansion;

import com.google.protobuf.ByteString;
import io.swarmd.api.Annotations;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.FileTarget;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretReference;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.model.service.Stack;
import io.swarmd.model.text.PastedText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The label that exposes secrets to tasks as environment variables. Managers turn it into secret references with the target
 * {@code env:VARIABLE}, so permissions, updates, rollbacks and removal work as for other secrets. Only the node fills in the
 * values. Pure.
 */
public final class SecretVariables {

  /** On a service {@code VARIABLE=SECRET,...}. On a container the names of the variables whose values are not to be shown. */
  public static final String LABEL = "swarmd.secret-env";
  private static final String TARGET = "env:";
  private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,199}");
  private static final Pattern SECRET = Pattern.compile("[\\w.-]+");
  private static final String BYTE_ORDER_MARK = "\uFEFF";
  /** Linux starts no program with a variable of 128 KiB, name included. */
  private static final int MAX_BYTES = 127 << 10;

  private SecretVariables() {}

  /**
   * The names of the secrets as the label has them, by variable.
   *
   * @throws IllegalArgumentException if the label is wrong
   */
  public static SortedMap<String, String> parse(String label) {
    SortedMap<String, String> secrets = new TreeMap<>();
    for (String entry : label.split("[,\\r\\n]", -1)) {
      if (entry.isBlank()) {
        continue;
      }
      String[] parts = entry.split("=", 2);
      String variable = PastedText.trimmed(parts[0]);
      if (!VARIABLE.matcher(variable).matches()) {
        throw invalid("'" + variable + "' is not a variable name: use letters, digits and _, as in DB_PASSWORD=db_password");
      }
      // An invalid name may be the secret value itself, so it is not echoed.
      if (parts.length < 2 || !SECRET.matcher(PastedText.trimmed(parts[1])).matches()) {
        throw invalid(variable + " needs the name of a secret, as in " + variable + "=db_password");
      }
      if (secrets.put(variable, PastedText.trimmed(parts[1])) != null) {
        throw invalid(variable + " is listed twice");
      }
    }
    return secrets;
  }

  private static IllegalArgumentException invalid(String reason) {
    return new IllegalArgumentException("label " + LABEL + ": " + reason);
  }

  /** Returns why managers reject the label. */
  public static Optional<String> validate(ServiceSpec spec) {
    try {
      return parse(spec.getAnnotations().getLabelsOrDefault(LABEL, "")).isEmpty() || spec.getTask().hasContainer()
          ? Optional.empty() : Optional.of("label " + LABEL + ": only containers and processes have variables");
    } catch (IllegalArgumentException wrong) {
      return Optional.of(wrong.getMessage());
    }
  }

  /**
   * The spec with the references that its label requests. Existing ones are kept, so that an update after a rollback keeps the
   * data, as it does for files.
   *
   * @param before the annotations of the stored spec, whose references are removed with its label
   * @param secrets finds the current secret with a name
   * @throws IllegalArgumentException if the label is invalid, or names a missing secret
   */
  public static ServiceSpec resolve(ServiceSpec spec, Annotations before, Function<String, Optional<Secret>> secrets) {
    Annotations service = spec.getAnnotations();
    if (!spec.getTask().hasContainer() || (!service.containsLabels(LABEL) && !before.containsLabels(LABEL))) {
      return spec;
    }
    List<SecretReference> given = spec.getTask().getContainer().getSecretsList();
    ServiceSpec.Builder resolved = spec.toBuilder();
    ContainerSpec.Builder container = resolved.getTaskBuilder().getContainerBuilder().clearSecrets()
        .addAllSecrets(given.stream().filter(reference -> !hasTarget(reference)).toList());
    parse(service.getLabelsOrDefault(LABEL, "")).forEach((variable, name) -> {
      List<String> names = Stack.of(service).isEmpty() ? List.of(name) : List.of(Stack.of(service) + "_" + name, name);
      container.addSecrets(given.stream()
          .filter(known -> known.getFile().getName().equals(TARGET + variable) && names.contains(known.getSecretName()))
          .findFirst()
          .or(() -> names.stream().flatMap(each -> secrets.apply(each).stream()).findFirst()
              .map(secret -> reference(variable, secret)))
          .orElseThrow(() -> invalid("secret not found for " + variable + ": " + String.join(" or ", names))));
    });
    return resolved.build();
  }

  /** The spec with a label that names the secrets of its references, which may have been renamed. */
  public static ServiceSpec withLabelOfReferences(ServiceSpec spec) {
    Map<String, String> listed = parse(spec.getAnnotations().getLabelsOrDefault(LABEL, ""));
    Map<String, SecretReference> references = of(spec.getAnnotations(), spec.getTask());
    String prefix = Stack.of(spec.getAnnotations()) + "_";
    if (references.keySet().stream().allMatch(variable ->
        List.of(String.valueOf(listed.get(variable)), prefix + listed.get(variable))
            .contains(references.get(variable).getSecretName()))) {
      return spec;
    }
    String label = references.entrySet().stream().map(entry -> entry.getKey() + "=" + entry.getValue().getSecretName())
        .collect(Collectors.joining(","));
    return spec.toBuilder().setAnnotations(spec.getAnnotations().toBuilder().putLabels(LABEL, label)).build();
  }

  private static SecretReference reference(String variable, Secret secret) {
    return SecretReference.newBuilder().setSecretId(secret.getId()).setSecretName(secret.getSpec().getAnnotations().getName())
        .setFile(FileTarget.newBuilder().setName(TARGET + variable).setUid("0").setGid("0").setMode(0444)).build();
  }

  private static boolean hasTarget(SecretReference reference) {
    return reference.getFile().getName().startsWith(TARGET);
  }

  /** Without the label, such a target is the name of a file, as it is for Docker. */
  public static boolean isVariable(SecretReference reference, Annotations service) {
    return hasTarget(reference) && service.containsLabels(LABEL);
  }

  /** The references that stand for variables, by variable. */
  public static SortedMap<String, SecretReference> of(Annotations service, TaskSpec task) {
    SortedMap<String, SecretReference> references = new TreeMap<>();
    task.getContainer().getSecretsList().stream().filter(reference -> isVariable(reference, service))
        .forEach(reference -> references.put(reference.getFile().getName().substring(TARGET.length()), reference));
    references.keySet().removeIf(variable -> !VARIABLE.matcher(variable).matches());
    return references;
  }

  public static SortedMap<String, SecretReference> of(Task task) {
    return of(task.getServiceAnnotations(), task.getSpec());
  }

  /**
   * The values for a task, by variable.
   *
   * @param data returns that of a secret by its id
   */
  public static SortedMap<String, String> values(Task task, Function<String, ByteString> data) {
    SortedMap<String, String> values = new TreeMap<>();
    of(task).forEach((variable, secret) ->
        values.put(variable, value(variable, secret.getSecretName(), data.apply(secret.getSecretId()))));
    return values;
  }

  /**
   * The data as the value of a variable. Editors and {@code echo} add line breaks at the end, and some a byte-order mark. Neither
   * is part of a password.
   *
   * @throws IllegalArgumentException if no variable can have it; the message has nothing of the data
   */
  public static String value(String variable, String secret, ByteString data) {
    String text = data.toStringUtf8();
    String problem = text.indexOf(0) >= 0 ? "has a NUL byte" : !data.isValidUtf8() ? "is not UTF-8 text"
        : data.size() > MAX_BYTES ? "is larger than " + (MAX_BYTES >> 10) + " KiB" : "";
    if (!problem.isEmpty()) {
      throw invalid("secret " + secret + " " + problem + ", so it cannot be the variable " + variable + ": give it as a file");
    }
    int end = text.length();
    while (end > 0 && (text.charAt(end - 1) == '\n' || text.charAt(end - 1) == '\r')) {
      end--;
    }
    return text.substring(text.startsWith(BYTE_ORDER_MARK) ? 1 : 0, end);
  }
}
