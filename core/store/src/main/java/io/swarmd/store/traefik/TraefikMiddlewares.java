package io.swarmd.store.traefik;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.route.Route;
import io.swarmd.model.text.VisibleText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The middlewares that the labels of a swarm's services define. Pure. */
public final class TraefikMiddlewares {

  /** Others may hold credentials, so teams cannot use those of admins. */
  private static final Set<String> SHARED_KINDS = Set.of("redirectscheme", "compress");
  private static final Pattern TRAEFIK_IMAGE = Pattern.compile("(.*/)?traefik([:@].*)?");

  record Definition(ServiceSpec service, Optional<String> team, TraefikSettings settings) {

    String serviceName() {
      return service.getAnnotations().getName();
    }

    boolean isOfTraefikItself() {
      return TRAEFIK_IMAGE.matcher(service.getTask().getContainer().getImage()).matches();
    }

    private boolean isVisibleTo(Optional<String> otherTeam) {
      return team.equals(otherTeam) || (team.isEmpty() && SHARED_KINDS.containsAll(settings.names()));
    }
  }

  private final Map<String, List<Definition>> byName = new HashMap<>();
  private final Function<Service, Optional<String>> teams;

  /** @param teams gives the name of a service's team */
  public TraefikMiddlewares(List<Service> services, Function<Service, Optional<String>> teams) {
    this.teams = teams;
    for (Service service : services) {
      TraefikSettings all = TraefikSettings.of(service.getSpec().getAnnotations().getLabelsMap());
      TraefikSettings defined = all.below("http.middlewares");
      if (all.isOn(TraefikLabels.ENABLE)) {
        defined.names().forEach(name -> byName.computeIfAbsent(name, _ -> new ArrayList<>())
            .add(new Definition(service.getSpec(), teams.apply(service), defined.below(name))));
      }
    }
  }

  /** Prefers the service's own definition, and then one that outlasts Traefik's service. */
  Definition find(String name, Service user) {
    Optional<String> team = teams.apply(user);
    List<Definition> visible = byName.getOrDefault(name, List.of()).stream().filter(one -> one.isVisibleTo(team))
        .sorted(Comparator.comparing(Definition::isOfTraefikItself)).toList();
    return visible.stream().filter(one -> one.serviceName().equals(user.getSpec().getAnnotations().getName())).findFirst()
        .orElseGet(() -> agreed("the middleware " + VisibleText.value(name), visible));
  }

  private static Definition agreed(String middleware, List<Definition> all) {
    Route.require(!all.isEmpty(), middleware + " is not supported unless a service's labels define it");
    Route.require(all.stream().map(Definition::settings).distinct().count() == 1,
        middleware + " has different definitions in several services");
    return all.getFirst();
  }
}
