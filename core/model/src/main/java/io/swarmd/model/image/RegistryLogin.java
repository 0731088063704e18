package io.swarmd.model.image;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.StructOrBuilder;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A login that all nodes use for a registry: a secret with a label that names the registry (docs/services/images.md). */
public final class RegistryLogin {

  public static final String LABEL = "swarmd.registry";

  private static final String FALLBACK = "swarmd.fallback";
  private static final String DOCKER_HUB = "https://index.docker.io/v1/";

  private RegistryLogin() {}

  /** The registry that the login is for, as images name it; empty for other secrets. */
  public static Optional<String> registry(SecretSpec secret) {
    return Optional.ofNullable(secret.getAnnotations().getLabelsMap().get(LABEL)).map(ImageName::host);
  }

  /**
   * Returns the login as Engines expect it with a task.
   *
   * @throws IllegalArgumentException if the secret does not hold one; the message contains nothing of it
   */
  public static String encoded(SecretSpec secret) {
    String registry = registry(secret).orElseThrow();
    Struct.Builder login = Struct.newBuilder();
    try {
      JsonFormat.parser().merge(secret.getData().toStringUtf8(), login);
      if (text(login, "username").isEmpty() && text(login, "identitytoken").isEmpty()) {
        throw invalid(secret);
      }
      // Some Engines use a login only if it names the registry.
      login.putFields("serveraddress", Value.newBuilder()
          .setStringValue(ImageName.of("image").host().equals(registry) ? DOCKER_HUB : registry).build());
      return encode(login);
    } catch (InvalidProtocolBufferException malformed) {
      throw invalid(secret);
    }
  }

  /** Adds the login to try if the first is rejected. Engines ignore it. Both are in the Engine's encoding. */
  public static String withFallback(String first, String second) {
    return second.isEmpty() ? first
        : encode(decode(first).putFields(FALLBACK, Value.newBuilder().setStringValue(second).build()));
  }

  /** What {@link #withFallback} has added; empty if nothing. */
  public static String fallback(String login) {
    return text(decode(login), FALLBACK);
  }

  /**
   * The wanted spec without a login that was only carried over from a stored spec with another registry. Its password must not
   * follow the image to whatever host somebody names.
   */
  public static ServiceSpec withoutForeign(ServiceSpec wanted, Service stored) {
    String login = loginOf(wanted);
    List<String> before = Stream.of(stored.getSpec(), stored.getPreviousSpec()).filter(spec -> loginOf(spec).equals(login))
        .map(RegistryLogin::hostOf).toList();
    if (login.isEmpty() || before.isEmpty() || before.contains(hostOf(wanted))) {
      return wanted;
    }
    String named = text(decode(login), "serveraddress");
    if (!named.isEmpty() && ImageName.host(named).equals(hostOf(wanted))) {
      return wanted;
    }
    ServiceSpec.Builder without = wanted.toBuilder();
    without.getTaskBuilder().getContainerBuilder().clearPullOptions();
    return without.build();
  }

  private static String loginOf(ServiceSpec spec) {
    return spec.getTask().getContainer().getPullOptions().getRegistryAuth();
  }

  private static String hostOf(ServiceSpec spec) {
    return ImageName.of(spec.getTask().getContainer().getImage()).host();
  }

  /** Encodes a login for Engines. */
  public static String encode(StructOrBuilder login) {
    try {
      return Base64.getUrlEncoder().encodeToString(
          JsonFormat.printer().omittingInsignificantWhitespace().print(login).getBytes(StandardCharsets.UTF_8));
    } catch (InvalidProtocolBufferException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Empty if the text is not a login. */
  private static Struct.Builder decode(String login) {
    Struct.Builder fields = Struct.newBuilder();
    try {
      if (!login.isEmpty()) {
        JsonFormat.parser().merge(
            new String(Base64.getUrlDecoder().decode(login.replace('+', '-').replace('/', '_')), StandardCharsets.UTF_8), fields);
      }
      return fields;
    } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
      return Struct.newBuilder();
    }
  }

  private static String text(Struct.Builder object, String name) {
    return object.getFieldsOrDefault(name, Value.getDefaultInstance()).getStringValue();
  }

  private static IllegalArgumentException invalid(SecretSpec secret) {
    return new IllegalArgumentException("secret " + secret.getAnnotations().getName() + " has the label " + LABEL
        + " but contains no credentials: expected {\"username\":\"...\",\"password\":\"...\"}");
  }
}
