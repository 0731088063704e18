package io.swarmd.swarmctl.engine;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.swarmd.api.Platform;
import io.swarmd.http.HttpHead;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.connection.ApiEndpoint;
import io.swarmd.swarmctl.connection.DockerContext;
import io.swarmd.swarmctl.connection.DockerHost;
import io.swarmd.swarmctl.connection.GatewayChannel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** Resolves image names to their current digests in registries, through the chosen Docker API, or else docker's Engine. */
public final class RegistryImages {

  /** sshd drops connections while ten others are logging in. */
  private static final int MAX_CONNECTIONS = 8;
  /** Engines time out on an unresponsive registry after half a minute. */
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(40);

  /**
   * @param platforms those the image was built for
   * @param registryError empty unless the manager has fallen back to a node's image
   */
  public record RegistryImage(String digest, List<Platform> platforms, String registryError) {}

  /** The image could not be resolved; the message says why. */
  public static final class UnknownImageException extends Exception {

    private static final long serialVersionUID = 1;

    UnknownImageException(String reason) {
      super(reason);
    }
  }

  private final Invocation in;
  private final Semaphore separateConnections = new Semaphore(MAX_CONNECTIONS);
  private volatile String address = "";

  public RegistryImages(Invocation in) {
    this.in = in;
  }

  /** The address of the Docker API that was queried. */
  public String address() {
    return address;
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
    try {
      // No API version, as Engines reject versions that are too old.
      HttpHead request = HttpHead.simpleGet("/distribution/" + image + "/json");
      login.ifPresent(text -> request.with("X-Registry-Auth", text));
      return Optional.of(read(get(request)));
    } catch (SocketTimeoutException silent) {
      throw new UnknownImageException("the Engine is not responding");
    } catch (IOException failed) {
      if (address.startsWith(DockerHost.UNIX) || failed.getCause() instanceof ConnectException) {
        return Optional.empty();
      }
      throw new UnknownImageException(failed.getMessage());
    }
  }

  private String get(HttpHead request) throws IOException {
    Optional<GatewayChannel> manager = in.gateway();
    if (manager.isPresent()) {
      address = manager.get().host().address();
      return manager.get().get(request, LOOKUP_TIMEOUT);
    }
    DockerHost engine = DockerHost.current(in.environment());
    address = engine.address();
    separateConnections.acquireUninterruptibly();
    try {
      return new ApiEndpoint(engine, in.environment()).get(request, LOOKUP_TIMEOUT);
    } finally {
      separateConnections.release();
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
        .setArchitecture(architecture(DockerContext.text(platform, "architecture"))).build()).toList(),
        DockerContext.text(json, "RegistryError"));
  }

  /** Nodes report ARM variants in several ways, so docker omits this architecture. */
  private static String architecture(String name) {
    return name.toLowerCase(Locale.ROOT).equals("arm") ? "" : name;
  }
}
