package io.swarmd.swarmctl.registry;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.Values;
import io.swarmd.http.CredentialHelper;
import io.swarmd.model.image.RegistryLogin;
import io.swarmd.model.text.PastedText;
import io.swarmd.model.text.SavedText;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.connection.DockerContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds registry logins like the docker CLI: in the variable {@code DOCKER_AUTH_CONFIG}, which CI systems set, then in the CLI's
 * configuration file, or in a credential helper that the file names. Error messages never contain any part of them.
 */
public final class DockerLogins {

  private static final String VARIABLE = "DOCKER_AUTH_CONFIG";
  /** A helper may ask the user for a password. */
  private static final int HELPER_SECONDS = 300;

  private final StoredLogins given;
  private final StoredLogins stored;
  private final Function<String, Optional<String>> environment;

  private DockerLogins(StoredLogins given, StoredLogins stored, Function<String, Optional<String>> environment) {
    this.given = given;
    this.stored = stored;
    this.environment = environment;
  }

  /** Locates the configuration file like the docker CLI; a missing file contains no logins. */
  public static DockerLogins of(Function<String, Optional<String>> environment) {
    Path directory = DockerContext.home(name -> environment.apply(name).orElse(null));
    return new DockerLogins(read(VARIABLE, environment.apply(VARIABLE).orElse("")), read(directory.resolve("config.json")),
        environment);
  }

  private static StoredLogins read(Path file) {
    try {
      return read(file.toString(), SavedText.of(Files.readAllBytes(file)));
    } catch (NoSuchFileException none) {
      return read(file.toString(), "");
    } catch (IOException unreadable) {
      throw new CommandException("cannot read " + file + ": " + unreadable.getMessage());
    } catch (IllegalArgumentException noText) {
      throw new CommandException(file + " " + noText.getMessage());
    }
  }

  private static StoredLogins read(String source, String json) {
    try {
      return new StoredLogins(source, json.isBlank() ? Struct.getDefaultInstance() : DockerContext.parse(json));
    } catch (InvalidProtocolBufferException malformed) {
      throw new CommandException(source + " is not a valid docker CLI JSON file: see 'docker login'");
    }
  }

  /** Returns the login as managers and nodes expect it: a JSON object in base64. */
  public Optional<String> find(Registry registry) {
    return given.find(registry).or(() -> kept(registry)).map(RegistryLogin::encode);
  }

  /** Whether the login comes from a credential helper. */
  public boolean isOfHelper(Registry registry) {
    return given.find(registry).isEmpty() && !helper(registry).isEmpty();
  }

  private String helper(Registry registry) {
    String own = DockerContext.text(stored.configuration(), "credHelpers", registry.key());
    return own.isEmpty() ? DockerContext.text(stored.configuration(), "credsStore") : own;
  }

  private Optional<Struct> kept(Registry registry) {
    if (helper(registry).isEmpty()) {
      return stored.find(registry);
    }
    CredentialHelper program = new CredentialHelper(helper(registry), HELPER_SECONDS);
    try {
      Optional<String> answer = program.query(registry.key(), environment.apply("PATH").orElse(""), Map.of());
      return answer.isEmpty() ? Optional.empty() : Optional.of(ofHelper(registry, DockerContext.parse(answer.get())));
    } catch (InvalidProtocolBufferException _) {
      throw new CommandException(program.unreadable().getMessage());
    } catch (IOException unanswered) {
      throw new CommandException(unanswered.getMessage());
    }
  }

  private static Struct ofHelper(Registry registry, Struct answer) {
    String user = DockerContext.text(answer, "Username");
    String secret = DockerContext.text(answer, "Secret");
    return user.equals(CredentialHelper.TOKEN) ? Json.withToken(registry, secret) : Json.withPassword(registry, user, secret);
  }

  /**
   * Logins in the format that {@code docker login}, people and CI systems write.
   *
   * @param source their origin, for messages
   */
  private record StoredLogins(String source, Struct configuration) {

    Optional<Struct> find(Registry registry) {
      Map<String, Value> logins =
          configuration.getFieldsOrDefault("auths", Value.getDefaultInstance()).getStructValue().getFieldsMap();
      return logins.entrySet().stream().filter(login -> registry.isAt(login.getKey())).findFirst()
          .flatMap(login -> login(registry, login.getValue().getStructValue()));
    }

    /** User name and password can be separate fields; if both are together in base64, that field is used. */
    private Optional<Struct> login(Registry registry, Struct stored) {
      String token = DockerContext.text(stored, "identitytoken");
      if (!token.isEmpty()) {
        return Optional.of(Json.withToken(registry, token));
      }
      String together = PastedText.word(DockerContext.text(stored, "auth"));
      String user = DockerContext.text(stored, "username");
      if (together.isEmpty()) {
        return user.isEmpty() ? Optional.empty()
            : Optional.of(Json.withPassword(registry, user, DockerContext.text(stored, "password")));
      }
      String[] parts = decode(together).split(":", 2);
      if (parts.length < 2 || parts[0].isEmpty()) {
        throw unreadable();
      }
      return Optional.of(Json.withPassword(registry, parts[0], parts[1]));
    }

    private String decode(String auth) {
      try {
        return new String(Base64.getDecoder().decode(auth), StandardCharsets.UTF_8);
      } catch (IllegalArgumentException malformed) {
        throw unreadable();
      }
    }

    private CommandException unreadable() {
      return new CommandException("a login in " + source + " cannot be read: see 'docker login'");
    }
  }

  /** Parses the JSON of logins. Unknown fields are ignored, as the docker CLI's configuration has many others. */
  private static final class Json {

    private Json() {}

    static Struct withPassword(Registry registry, String user, String password) {
      return Struct.newBuilder().putFields("username", Values.of(user)).putFields("password", Values.of(password))
          .putFields("serveraddress", Values.of(registry.key())).build();
    }

    static Struct withToken(Registry registry, String token) {
      return Struct.newBuilder().putFields("identitytoken", Values.of(token))
          .putFields("serveraddress", Values.of(registry.key())).build();
    }
  }
}
