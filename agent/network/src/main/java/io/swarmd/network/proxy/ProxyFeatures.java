package io.swarmd.network.proxy;

import io.swarmd.api.v1.DoorConfig;
import io.swarmd.api.v1.DoorRoute;
import java.io.IOException;
import java.util.Optional;

/** What a running HAProxy can do. It may have been started by an earlier daemon. */
enum ProxyFeatures {
  /** It has the configuration of release 0.4. */
  OUTDATED,
  WITHOUT_LUA,
  ALL;

  /** Tells them apart by their maps. Blocks. */
  static ProxyFeatures read(HaproxySocket socket) throws IOException {
    String maps = socket.query("show map");
    return maps.contains("/failures)") ? ALL : maps.contains("/balancers)") ? WITHOUT_LUA : OUTDATED;
  }

  /** Why the route is not served as configured. */
  Optional<String> problem(DoorRoute route, DoorConfig config) {
    if (this == OUTDATED && (hasNewOptions(route) || hasNewSettings(config))) {
      return Optional.of("a proxy was started by swarmd 0.4 and lacks options of this route: it is replaced once all managers "
          + "run 0.7");
    }
    if (this == WITHOUT_LUA && needsLua(route)) {
      return Optional.of("a proxy's HAProxy lacks Lua, which headers and hashed passwords need: install one with Lua");
    }
    return Optional.empty();
  }

  private static boolean needsLua(DoorRoute route) {
    return route.getRequestHeadersCount() + route.getResponseHeadersCount() + route.getAccess().getHashedUsersCount() > 0;
  }

  private static boolean hasNewOptions(DoorRoute route) {
    return needsLua(route) || route.hasAccess() || route.getHsts() || route.getLog() || route.getCompress();
  }

  private static boolean hasNewSettings(DoorConfig config) {
    return !config.getHealthPath().isEmpty() || config.getProxyProtocolFromCount() > 0;
  }
}
