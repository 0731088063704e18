package io.swarmd.swarmctl.engine;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.swarmd.api.Platform;
import io.swarmd.http.HttpHead;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.connection.ApiEndpoint;
import io.swarmd.swarmctl.connection.Destination;
import io.swarmd.swarmctl.connection.DockerContext;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** Resolves image names to their current digests in registries, through the chosen Docker API, or else docker's Engine. */
public final class RegistryImages {

  private static final String DEFAULT_ENGINE = "unix:///var/run/docker.sock";
  /** Engines time out on an unresponsive registry after half a minute. */
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(40);

  /** @param platforms those the image was built for */
  public record RegistryImage(String digest, List<Platform> platforms) {}

  /** The image could not be resolved; the message says why. */
  public static final class UnknownImageException extends Exception {

    private static final long serialVersionUID = 1;

    UnknownImageException(String reason) {
      super(reason);
    }
  }

  private final Optional<ApiEndpoint> chosen;
  private final String engine;
  private final Function<String, String> environment;

  public RegistryImages(Invocation in) {
    environment = name -> in.variable(name).orElse(null);
    chosen = Destination.api(in.address(), environment);
    engine = chosen.map(ApiEndpoint::host).or(() -> in.variable("DOCKER_HOST").filter(host -> !host.isEmpty()))
        .or(() -> DockerProgram.find(in).flatMap(docker ->
            docker.query("context", "inspect", "--format", "{{.Endpoints.docker.Host}}")).filter(host -> !host.isEmpty()))
        .orElse(DEFAULT_ENGINE);
  }

  /** The address of the Docker API that is queried. */
  public String address() {
    return engine;
  }

  /**
   * @param login in the managers' format
   * @return empty if there is no Engine
   * @throws UnknownImageException if the Engine does not find the image
   */
  public Optional<RegistryImage> find(String image, Optional<String> login) throws UnknownImageException {
    if (!image.matches("[\\w./:@-]+")) {
      throw new UnknownImageException("invalid image name");
    }
    if (!engine.matches("(unix|tcp|https)://.*")) {
      throw new UnknownImageException("swarmctl cannot connect to the Engine at " + engine + ": use unix:// or tcp://");
    }
    try {
      ApiEndpoint api = chosen.isPresent() ? chosen.get() : ApiEndpoint.ofDocker(engine, environment);
      // No API version, as Engines reject versions that are too old.
      HttpHead request = HttpHead.simpleGet("/distribution/" + image + "/json");
      login.ifPresent(text -> request.with("X-Registry-Auth", text));
      return Optional.of(read(api.get(request, LOOKUP_TIMEOUT)));
    } catch (SocketTimeoutException silent) {
      throw new UnknownImageException("the Engine is not responding");
    } catch (IOException failed) {
      if (engine.startsWith("unix://") || failed.getCause() instanceof ConnectException) {
        return Optional.empty();
      }
      throw new UnknownImageException(failed.getMessage());
    }
  }

  private static RegistryImage read(String body) throws UnknownImageException {
    Struct json;
    try {
      json = DockerContext.parse(body.isBlank() ? "{}" : body);
    } catch (InvalidProtocolBufferException malformed) {
      throw new UnknownImageException("the Engine's response cannot be read");
    }
    String digest = DockerContext.text(json, "Descriptor", "digest");
    if (digest.isEmpty()) {
      String reason = DockerContext.text(json, "message");
      throw new UnknownImageException(reason.isEmpty() ? "the Engine did not report it" : reason);
    }
    List<Value> platforms = json.getFieldsOrDefault("Platforms", Value.getDefaultInstance()).getListValue().getValuesList();
    return new RegistryImage(digest, platforms.stream().map(Value::getStructValue).map(platform -> Platform.newBuilder()
        .setOs(DockerContext.text(platform, "os"))
        .setArchitecture(architecture(DockerContext.text(platform, "architecture"))).build()).toList());
  }

  /** Nodes report ARM variants in several ways, so docker omits this architecture. */
  private static String architecture(String name) {
    return name.toLowerCase(Locale.ROOT).equals("arm") ? "" : name;
  }
}
