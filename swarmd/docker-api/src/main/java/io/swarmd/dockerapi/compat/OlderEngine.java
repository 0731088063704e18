package io.swarmd.dockerapi.compat;

import static io.swarmd.dockerapi.compat.OlderEngine.Addition.since;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.swarmd.dockerapi.http.ApiVersion;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.compat.OlderEngine.Addition.UsedBy;
import io.swarmd.dockerapi.shape.Member;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Translates requests of newer clients for an older Engine, or rejects them if the Engine would do something else
 * (docs/reference/engine/calls-and-errors.md, 1.4). Does not cover requests that an old Engine rejects itself, or new response
 * fields.
 */
public final class OlderEngine {

  /** No {@code POST} is translated for older Engines: they reject the newer version. */
  private static final ApiVersion OLDEST = new ApiVersion(1, 41);

  private static final String CREATE = "POST /containers/create";
  private static final String CONNECT = "POST /networks/[^/]+/connect";
  private static final String UPDATE = "POST /containers/[^/]+/update";
  private static final String INTERFACE_SYSCTLS = "DriverOpts/com.docker.network.endpoint.sysctls";

  private static final List<Addition> ADDITIONS = List.of(
      since(42, "POST /containers/[^/]+/(stop|restart)", "?signal", UsedBy.SOMETHING),
      since(42, "POST /volumes/create", "ClusterVolumeSpec", UsedBy.ANYTHING),
      since(43, CREATE, "HostConfig/Annotations", UsedBy.SOMETHING),
      since(44, CREATE, "Healthcheck/StartInterval", UsedBy.SOMETHING),
      since(44, CREATE, "HostConfig/Mounts/*/BindOptions/ReadOnlyForceRecursive", UsedBy.SOMETHING),
      since(44, CREATE, "NetworkingConfig/EndpointsConfig/*/MacAddress", UsedBy.SOMETHING),
      since(45, CREATE, "HostConfig/Mounts/*/VolumeOptions/Subpath", UsedBy.SOMETHING),
      since(46, CREATE, "HostConfig/Mounts/*/TmpfsOptions/Options", UsedBy.SOMETHING),
      since(46, CREATE, "NetworkingConfig/EndpointsConfig/*/" + INTERFACE_SYSCTLS, UsedBy.SOMETHING),
      since(46, CONNECT, "EndpointConfig/" + INTERFACE_SYSCTLS, UsedBy.SOMETHING),
      since(46, "POST /images/.+/push", "?platform", UsedBy.SOMETHING),
      since(48, CREATE, "NetworkingConfig/EndpointsConfig/*/GwPriority", UsedBy.SOMETHING),
      since(48, CONNECT, "EndpointConfig/GwPriority", UsedBy.SOMETHING),
      since(48, "POST /networks/create", "EnableIPv4", UsedBy.NO),
      since(48, "GET /images/(.+/)?(get|history)|POST /images/load", "?platform", UsedBy.SOMETHING),
      since(48, "POST /build/prune", "?max-used-space", UsedBy.SOMETHING),
      since(48, "POST /build/prune", "?min-free-space", UsedBy.SOMETHING),
      since(49, "GET /images/.+/json", "?platform", UsedBy.SOMETHING),
      since(50, "DELETE /images/.+", "?platforms", UsedBy.SOMETHING),
      since(52, "GET /images/(.+/)?get|POST /images/load", "?platform", UsedBy.SEVERAL),
      since(54, CONNECT, "EndpointConfig/MacAddress", UsedBy.SOMETHING),
      since(55, UPDATE, "BlkioWeightDevice", UsedBy.ANYTHING),
      since(55, UPDATE, "BlkioDeviceReadBps", UsedBy.ANYTHING),
      since(55, UPDATE, "BlkioDeviceWriteBps", UsedBy.ANYTHING),
      since(55, UPDATE, "BlkioDeviceReadIOps", UsedBy.ANYTHING),
      since(55, UPDATE, "BlkioDeviceWriteIOps", UsedBy.ANYTHING),
      since(56, CREATE, "HostConfig/Umask", UsedBy.ANYTHING));

  private OlderEngine() {}

  /**
   * Translates a call to the newest version that both support.
   *
   * @throws Failure when an Engine of that version would do something else than the client means
   */
  public static EngineCall translate(EngineCall call, ApiVersion engine) {
    boolean isNewerThanAll = call.version().compareTo(ApiVersion.NEWEST) > 0;
    boolean isTooOld = engine.compareTo(OLDEST) < 0 && call.method().equals("POST");
    if (call.version().compareTo(engine) <= 0 || isNewerThanAll || isTooOld) {
      return call;
    }
    EngineCall changed = call;
    for (ApiChange change : ApiChange.ALL) {
      changed = isBetween(engine, change.minor(), call) && change.appliesTo(call) ? change.translator().apply(changed) : changed;
    }
    for (Addition addition : ADDITIONS) {
      if (isBetween(engine, addition.minor(), call) && addition.isIn(changed)) {
        throw Failure.invalid(addition.name() + " needs API version 1." + addition.minor()
            + ", and the Engine of this node speaks " + engine);
      }
    }
    return changed.withVersion(engine);
  }

  private static boolean isBetween(ApiVersion engine, int minor, EngineCall call) {
    return engine.before(1, minor) && !call.version().before(1, minor);
  }

  /**
   * An option that was added in a version of the API, and that older Engines silently ignore.
   *
   * @param minor the version is 1.{@code minor}
   * @param call a pattern for method and path
   * @param location {@code ?name} for a query parameter, else the path of a body member; {@code *} matches any name
   * @param usedBy which values use the option
   */
  record Addition(int minor, Pattern call, String location, UsedBy usedBy) {

    private static final String PARAMETER = "?";

    /** Which values of an option have an effect. */
    enum UsedBy {
      /** All but zero, false and empty ones. */
      SOMETHING,
      /** All, as zero has a meaning. */
      ANYTHING,
      /** Only false, as true is the default. */
      NO,
      /** Only lists with several elements. */
      SEVERAL
    }

    static Addition since(int minor, String call, String location, UsedBy usedBy) {
      return new Addition(minor, Pattern.compile(call), location, usedBy);
    }

    boolean isIn(EngineCall call) {
      if (!this.call.matcher(call.method() + " " + call.path()).matches()) {
        return false;
      }
      List<JsonNode> found = location.startsWith(PARAMETER)
          ? call.values(location.substring(PARAMETER.length())).stream().<JsonNode>map(TextNode::new).toList()
          : members(call.body());
      return switch (usedBy) {
        case SOMETHING -> found.stream().anyMatch(Addition::isSet);
        case ANYTHING -> !found.isEmpty();
        case NO -> found.stream().anyMatch(value -> value.isBoolean() && !value.asBoolean());
        case SEVERAL -> found.size() > 1;
      };
    }

    private List<JsonNode> members(JsonNode body) {
      Stream<JsonNode> found = Stream.of(body);
      for (String name : location.split("/")) {
        found = found.flatMap(node -> name.equals("*") ? StreamSupport.stream(node.spliterator(), false)
            : Member.find(node, name).stream());
      }
      return found.toList();
    }

    private static boolean isSet(JsonNode value) {
      return value.isContainerNode() ? !value.isEmpty()
          : value.isTextual() ? !value.asText().isEmpty() : value.isNumber() ? value.asDouble() != 0 : value.asBoolean();
    }

    /** Returns the option's name for error messages. */
    String name() {
      return (usedBy == UsedBy.SEVERAL ? "more than one value in " : "") + (location.startsWith(PARAMETER)
          ? "the parameter " + location.substring(PARAMETER.length()) : location.replace("/*", "").replace('/', '.'));
    }
  }
}
