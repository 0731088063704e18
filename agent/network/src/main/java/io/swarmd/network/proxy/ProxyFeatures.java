package io.swarmd.network.proxy;

import io.swarmd.api.v1.DoorRoute;
import java.io.IOException;
import java.util.Optional;

/** What a running HAProxy can do. */
enum ProxyFeatures {
  WITHOUT_LUA,
  ALL;

  /** Tells them apart by their maps. Blocks. */
  static ProxyFeatures read(HaproxySocket socket) throws IOException {
    return socket.query("show map").contains("/failures)") ? ALL : WITHOUT_LUA;
  }

  /** Why the route is not served as configured. */
  Optional<String> problem(DoorRoute route) {
    if (this == WITHOUT_LUA && needsLua(route)) {
      return Optional.of("a proxy's HAProxy lacks Lua, which headers and hashed passwords need: install one with Lua");
    }
    return Optional.empty();
  }

  private static boolean needsLua(DoorRoute route) {
    return route.getRequestHeadersCount() + route.getResponseHeadersCount() + route.getAccess().getHashedUsersCount() > 0;
  }
}
