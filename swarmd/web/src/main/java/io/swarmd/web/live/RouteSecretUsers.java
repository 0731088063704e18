package io.swarmd.web.live;

import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.model.route.Route;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Links services to the secrets that their routes name. Not thread-safe. */
final class RouteSecretUsers {

  private record Use(Service service, List<String> secretNames) {}

  private final Map<String, String> secretIdsByName = new HashMap<>();
  private final Map<String, Use> usesByServiceId = new HashMap<>();

  /** Returns the ids of the secrets of the service's routes. */
  List<String> put(Service service) {
    List<String> names = Route.of(service.getSpec().getAnnotations()).stream().flatMap(route -> route.secrets().stream())
        .map(name -> name.toLowerCase(Locale.ROOT)).toList();
    usesByServiceId.compute(service.getId(), (_, _) -> names.isEmpty() ? null : new Use(service, names));
    return names.stream().filter(secretIdsByName::containsKey).map(secretIdsByName::get).toList();
  }

  /** Returns the services whose routes name the secret. */
  List<Service> put(Secret secret) {
    String name = secret.getSpec().getAnnotations().getName().toLowerCase(Locale.ROOT);
    secretIdsByName.put(name, secret.getId());
    return usesByServiceId.values().stream().filter(use -> use.secretNames.contains(name)).map(Use::service).toList();
  }

  void remove(LiveItems.Kind kind, String id) {
    usesByServiceId.remove(id);
    if (kind == LiveItems.Kind.SECRETS) {
      secretIdsByName.values().remove(id);
    }
  }
}
