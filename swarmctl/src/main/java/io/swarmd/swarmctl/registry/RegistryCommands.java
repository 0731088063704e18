package io.swarmd.swarmctl.registry;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.UpdateSecretRequest;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.image.RegistryLogin;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.listing.Listing;
import java.io.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The commands for the registry credentials that all nodes use (docs/reference/control/swarmctl.md, 18.10). They are kept as
 * secrets with a label.
 */
public final class RegistryCommands {

  private static final Flag USER = Flag.text("--username", "user name; defaults to the docker CLI's login")
      .shorthand("-u");
  private static final Flag PASSWORD = Flag.toggle("--password-stdin", "read the password or token from standard input");
  private static final String PREFIX = "registry-";
  private static final int MAX_NAME_LENGTH = 64;

  private static final Listing<Secret> LOGINS = Listing.<Secret>of(2, RegistryCommands::registry, Output::json)
      .column("Registry", RegistryCommands::registry)
      .column("Secret", login -> login.getSpec().getAnnotations().getName())
      .age("Renewed", login -> login.getMeta().getCreatedAt());

  private RegistryCommands() {}

  public static Group group() {
    return Group.of("registry", "Manage registry logins for all nodes", () -> List.of(
        Command.of("login", "Save registry credentials for new tasks, without restarting running tasks", "[registry]",
            ArgumentRule.most(1, "login command takes at most 1 argument"), List.of(USER, PASSWORD), RegistryCommands::login),
        Command.of("ls", "List the registries that have a login", "", ArgumentRule.none("ls command takes no arguments"),
            LOGINS.flags(), in -> LOGINS.show(in, () -> logins(in))),
        Command.of("logout", "Remove a login", "[registry]", ArgumentRule.most(1, "logout command takes at most 1 argument"),
            List.of(), RegistryCommands::logout)));
  }

  private static String registry(Secret login) {
    return RegistryLogin.registry(login.getSpec()).orElseThrow();
  }

  /** Returns the registry that the user names; like docker, Docker Hub when there is none. */
  private static String named(Invocation in) {
    return ImageName.host(in.arguments().isEmpty() ? "" : in.argument());
  }

  private static List<Secret> logins(Invocation in) {
    return in.control().listSecrets(ListSecretsRequest.getDefaultInstance()).getSecretsList().stream()
        .filter(secret -> RegistryLogin.registry(secret.getSpec()).isPresent())
        .sorted(Comparator.comparing(RegistryCommands::registry)).toList();
  }

  private static void login(Invocation in) {
    String registry = named(in);
    ByteString data = ByteString.copyFromUtf8(in.given(USER.name()) ? enteredLogin(in) : dockerLogin(in, registry));
    List<Secret> present = logins(in).stream().filter(login -> registry(login).equals(registry)).toList();
    if (present.isEmpty()) {
      SecretSpec.Builder spec = SecretSpec.newBuilder().setData(data);
      String name = PREFIX + registry.replaceAll("[^a-zA-Z0-9.-]", "-");
      spec.getAnnotationsBuilder().setName(name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)))
          .putLabels(RegistryLogin.LABEL, registry);
      in.control().createSecret(CreateSecretRequest.newBuilder().setSpec(spec).build());
    } else {
      Secret newest = present.stream().max(Comparator.comparingLong(login -> login.getMeta().getVersion().getIndex()))
          .orElseThrow();
      in.control().updateSecret(UpdateSecretRequest.newBuilder().setSecretId(newest.getId())
          .setSecretVersion(newest.getMeta().getVersion()).setSpec(newest.getSpec().toBuilder().setData(data)).build());
    }
    in.out().println(registry);
  }

  private static String enteredLogin(Invocation in) {
    return Output.jsonLine(Structs.of("username", Values.of(in.text(USER.name())), "password", Values.of(password(in))));
  }

  private static String password(Invocation in) {
    if (!in.on(PASSWORD.name())) {
      Console terminal = Optional.ofNullable(System.console()).filter(console -> in.typesOnTerminal() && console.isTerminal())
          .orElseThrow(() -> new UsageException("cannot prompt for a password here: use " + PASSWORD.name()));
      return new String(terminal.readPassword("Password: "));
    }
    try {
      String password = new String(in.input().readAllBytes(), StandardCharsets.UTF_8).replaceFirst("\\r?\\n$", "");
      if (password.isEmpty()) {
        throw new CommandException("the password on standard input is empty");
      }
      return password;
    } catch (IOException unreadable) {
      throw new CommandException("cannot read the password: " + unreadable.getMessage());
    }
  }

  private static String dockerLogin(Invocation in, String registry) {
    if (in.on(PASSWORD.name())) {
      throw new UsageException("Must provide --username with --password-stdin");
    }
    DockerLogins logins = DockerLogins.of(in::variable);
    Optional<String> found = logins.find(Registry.of(registry + "/image"));
    if (found.isPresent() && logins.isOfHelper(Registry.of(registry + "/image"))) {
      in.err().println("Warning: this login comes from a credential helper and may expire (ECR after 12 hours, Google after 1 "
          + "hour). Renew it, or set up the helper on the nodes");
    }
    return found
        .map(login -> new String(Base64.getUrlDecoder().decode(login), StandardCharsets.UTF_8))
        .orElseThrow(() -> new CommandException("the docker command line has no login for " + registry
            + ": run 'docker login' first, or use " + USER.name() + " and " + PASSWORD.name()));
  }

  private static void logout(Invocation in) {
    String registry = named(in);
    List<Secret> present = logins(in).stream().filter(login -> registry(login).equals(registry)).toList();
    if (present.isEmpty()) {
      throw new CommandException("there is no login for " + registry + ": see 'swarmctl registry ls'");
    }
    present.forEach(login ->
        in.control().removeSecret(RemoveSecretRequest.newBuilder().setSecretId(login.getId()).build()));
    in.out().println(registry);
  }
}
