package io.swarmd.swarmctl.service.option;

import io.swarmd.api.Config;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.FileTarget;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.Privileges.CredentialSpec;
import io.swarmd.api.RuntimeTarget;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretReference;
import io.swarmd.model.text.CommaSeparated;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.lookup.Lookup;
import io.swarmd.swarmctl.text.Pairs;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Options for secrets and configs (control sheet, 18.2). */
final class DependencyOptions {

  private static final String FORM = " (NAME[:FILE] or source=NAME,target=FILE,uid=0,gid=0,mode=0444)";

  static final List<Option> SHARED = List.of(Option.ofContainer(Flag.text("--credential-spec",
      "credential spec for a Windows managed service account (config://NAME, file://NAME or registry://KEY)"),
      DependencyOptions::credentials));
  static final List<Option> CREATE = List.of(
      Option.ofContainer(Flag.text("--secret", "secrets to expose to the service" + FORM), DependencyOptions::addSecrets),
      Option.ofContainer(Flag.text("--config", "configs to expose to the service" + FORM), DependencyOptions::addConfigs));
  static final List<Option> UPDATE = List.of(
      Option.ofContainer(Flag.list("--rm-secret", "secrets to remove, by name"),
          (given, container) -> removeSecrets(given.list(), container)),
      Option.ofContainer(Flag.text("--secret-rm", "as --rm-secret"),
          (given, container) -> removeSecrets(given.whole(), container)),
      Option.ofContainer(Flag.text("--add-secret", "secrets to add" + FORM), DependencyOptions::addSecrets),
      Option.ofContainer(Flag.text("--secret-add", "as --add-secret"), DependencyOptions::addSecrets),
      Option.ofContainer(Flag.list("--rm-config", "configs to remove, by name"),
          (given, container) -> removeConfigs(given.list(), container)),
      Option.ofContainer(Flag.text("--config-rm", "as --rm-config"),
          (given, container) -> removeConfigs(given.whole(), container)),
      Option.ofContainer(Flag.text("--add-config", "configs to add" + FORM), DependencyOptions::addConfigs),
      Option.ofContainer(Flag.text("--config-add", "as --add-config"), DependencyOptions::addConfigs));

  private DependencyOptions() {}

  private static List<FileReference> references(String kind, OptionValue given) {
    return given.readAll(text -> FileReference.parse(kind, text)).stream().flatMap(List::stream).toList();
  }

  private static void addSecrets(OptionValue given, ContainerSpec.Builder container) {
    for (FileReference reference : references("secret", given)) {
      Secret secret = secret(given.in(), reference.name());
      container.addSecrets(SecretReference.newBuilder().setSecretId(secret.getId())
          .setSecretName(secret.getSpec().getAnnotations().getName()).setFile(reference.file()));
    }
  }

  private static void addConfigs(OptionValue given, ContainerSpec.Builder container) {
    for (FileReference reference : references("config", given)) {
      container.addConfigs(config(given.in(), reference.name()).setFile(reference.file()));
    }
  }

  private static void removeSecrets(List<String> names, ContainerSpec.Builder container) {
    List<SecretReference> kept =
        container.getSecretsList().stream().filter(secret -> !names.contains(secret.getSecretName())).toList();
    container.clearSecrets().addAllSecrets(kept);
  }

  private static void removeConfigs(List<String> names, ContainerSpec.Builder container) {
    List<ConfigReference> kept =
        container.getConfigsList().stream().filter(config -> !names.contains(config.getConfigName())).toList();
    container.clearConfigs().addAllConfigs(kept);
  }

  private static Secret secret(Invocation in, String name) {
    return in.control().listSecrets(ListSecretsRequest.newBuilder()
        .setFilters(ListSecretsRequest.Filters.newBuilder().addNames(name)).build()).getSecretsList().stream()
        .findFirst().orElseThrow(() -> Lookup.unknown("secret", name,
            () -> in.control().listSecrets(ListSecretsRequest.getDefaultInstance()).getSecretsList().stream()
                .map(secret -> secret.getSpec().getAnnotations().getName()).toList()));
  }

  private static ConfigReference.Builder config(Invocation in, String name) {
    Config config = in.control().listConfigs(ListConfigsRequest.newBuilder()
        .setFilters(ListConfigsRequest.Filters.newBuilder().addNames(name)).build()).getConfigsList().stream()
        .findFirst().orElseThrow(() -> Lookup.unknown("config", name,
            () -> in.control().listConfigs(ListConfigsRequest.getDefaultInstance()).getConfigsList().stream()
                .map(other -> other.getSpec().getAnnotations().getName()).toList()));
    return ConfigReference.newBuilder().setConfigId(config.getId())
        .setConfigName(config.getSpec().getAnnotations().getName());
  }

  /** A config with credentials goes to the runtime and not into the container. It replaces an earlier one. */
  private static void credentials(OptionValue given, ContainerSpec.Builder container) {
    CredentialSpec.Builder credentials = given.read(DependencyOptions::credentials).toBuilder();
    List<ConfigReference> files = container.getConfigsList().stream().filter(config -> !config.hasRuntime()).toList();
    container.clearConfigs().addAllConfigs(files);
    if (credentials.hasConfig()) {
      ConfigReference.Builder config = config(given.in(), credentials.getConfig());
      credentials.setConfig(config.getConfigId());
      container.addConfigs(config.setRuntime(RuntimeTarget.getDefaultInstance()));
    }
    container.getPrivilegesBuilder().setCredentialSpec(credentials);
  }

  private static CredentialSpec credentials(String text) {
    String[] parts = text.split("://", 2);
    CredentialSpec.Builder credentials = CredentialSpec.newBuilder();
    String place = parts.length == 2 && !parts[1].isEmpty() ? parts[0] : "";
    return switch (place) {
      case "config" -> credentials.setConfig(parts[1]).build();
      case "file" -> credentials.setFile(parts[1]).build();
      case "registry" -> credentials.setRegistry(parts[1]).build();
      default -> throw new IllegalArgumentException("invalid credential spec: "
          + "value must be prefixed with \"config://\", \"file://\", or \"registry://\"");
    };
  }

  /**
   * A reference to a secret or config, and the file it appears as. SwarmKit writes {@code name[:file]}, docker
   * {@code source=name,target=file,uid=0,gid=0,mode=0444}. Names never contain an equals sign, which distinguishes the two.
   */
  private record FileReference(String name, FileTarget file) {

    private static final int READABLE_BY_ALL = 0444;

    /** Parses the value of a flag; SwarmKit's form can contain several references. */
    static List<FileReference> parse(String kind, String text) {
      return text.indexOf('=') >= 0 ? List.of(fields(kind, text))
          : CommaSeparated.parse(text).stream().map(reference -> brief(kind, reference)).toList();
    }

    private static FileReference brief(String kind, String text) {
      String[] parts = text.split(":", 2);
      if (parts[0].isEmpty()) {
        throw new UsageException("invalid " + kind + " name provided");
      }
      if (parts.length > 1 && parts[1].isEmpty()) {
        throw new UsageException("invalid presentation name provided");
      }
      return new FileReference(parts[0], readable().setName(parts[parts.length - 1]).build());
    }

    private static FileTarget.Builder readable() {
      return FileTarget.newBuilder().setUid("0").setGid("0").setMode(READABLE_BY_ALL);
    }

    private static FileReference fields(String kind, String text) {
      String name = "";
      FileTarget.Builder file = readable();
      for (String field : CommaSeparated.parse(text)) {
        Map.Entry<String, String> pair = Pairs.strict(field);
        switch (pair.getKey().toLowerCase(Locale.ROOT)) {
          case "source", "src" -> name = pair.getValue();
          case "target" -> file.setName(pair.getValue());
          case "uid" -> file.setUid(pair.getValue());
          case "gid" -> file.setGid(pair.getValue());
          case "mode" -> file.setMode(mode(pair.getValue()));
          default -> throw new IllegalArgumentException("invalid field in " + kind + " request: " + pair.getKey()
              + " (must be source, target, uid, gid or mode)");
        }
      }
      if (name.isEmpty()) {
        throw new IllegalArgumentException("source is required");
      }
      return new FileReference(name, file.getName().isEmpty() ? file.setName(name).build() : file.build());
    }

    private static int mode(String text) {
      if (!text.matches("[0-7]{1,5}")) {
        throw new IllegalArgumentException("invalid mode specified: " + text + " (must be an octal number such as 0444)");
      }
      return Integer.parseInt(text, 8);
    }
  }
}
