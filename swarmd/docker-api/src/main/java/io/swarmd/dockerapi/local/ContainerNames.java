package io.swarmd.dockerapi.local;

import io.swarmd.model.service.ServiceOption;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.eclipse.jetty.server.Request;

/** Finds a task on this node by its {@code container_name}. Workers need this, as they cannot ask the managers. */
final class ContainerNames {

  private static final String ID = ContainerNames.class.getName();
  private static final Pattern NAME = Pattern.compile("[\\w.-]+");

  private ContainerNames() {}

  /** If exactly one running container has the name, the request will go to it. */
  static void resolve(Request request, String name, LocalEngine engine) {
    if (NAME.matcher(name).matches()) {
      String filters = "{\"label\":[\"" + ServiceOption.CONTAINER_NAME.label() + "=" + name + "\"]}";
      engine.show("/containers/json?filters=" + URLEncoder.encode(filters, StandardCharsets.UTF_8))
          .filter(found -> found.isArray() && found.size() == 1)
          .ifPresent(found -> request.setAttribute(ID, found.path(0).path("Id").asText()));
    }
  }

  /** The path and query for the Engine. */
  static String address(Request request) {
    String address = request.getHttpURI().getPathQuery();
    return request.getAttribute(ID) instanceof String id ? address.replaceFirst("(?<=/containers/)[^/?]+", id) : address;
  }
}
