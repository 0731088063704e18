package io.swarmd.controlapi.route;

import io.grpc.Status;
import io.swarmd.api.Annotations;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.PrivateKeys;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.rollout.ServingVersion;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.route.Passwords;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.route.RouteSecrets;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.route.RouteTable;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Rejects changes after which a route would not be served (docs/reference/routes.md, 1.2). The checks run in the transaction, so
 * only one of two callers gets a name. Only additions are checked, so that a service can always be fixed.
 */
public final class RouteUse {

  /** The type of a DNS name among the names of a certificate. */
  private static final Integer DNS_NAME = 2;

  private RouteUse() {}

  /**
   * Call this after the write. Returns the service.
   *
   * @param before an empty spec if the service is new
   */
  public static Service checkService(Transaction tx, ServiceSpec before, Service service) {
    Annotations labels = service.getSpec().getAnnotations();
    if (RouteProxy.is(before.getAnnotations()) ? !RouteProxy.is(labels)
        : labels.containsLabels(RouteProxy.LABEL)
        || (!before.hasAnnotations() && labels.getName().equalsIgnoreCase(RouteProxy.NAME))) {
      throw Refusal.invalidArgument("the name " + RouteProxy.NAME + " and the label " + RouteProxy.LABEL
          + " belong to the service that "
          + "managers run for routes");
    }
    StoreView all = Calls.unfiltered(tx);
    if (labels.containsLabels(Route.LABEL)) {
      checkRoutes(tx, before, service, RouteTable::withLast);
    } else if (!RouteProxy.is(labels) && !all.find(Index.SERVICE_BY_ROUTE, Index.ROUTED).isEmpty()) {
      checkAvoidsProxyPorts(all, before, service.getSpec());
    }
    return service;
  }

  /** Call this after the last write of a deploy. Until then, the services of a stack may conflict with each other. */
  public static Service checkDeployed(Transaction tx, ServiceSpec before, Service service) {
    checkRoutes(tx, before, service, RouteTable::afterDeploy);
    return service;
  }

  private static void checkRoutes(Transaction tx, ServiceSpec before, Service service,
      BiFunction<String, StoreView, RouteTable> tables) {
    StoreView all = Calls.unfiltered(tx);
    List<Route> old = Route.of(before.getAnnotations());
    List<Route> routes = Route.of(service.getSpec().getAnnotations());
    boolean sameNetworks = before.getTask().getNetworksList().equals(service.getSpec().getTask().getNetworksList());
    if (routes.isEmpty() || (old.containsAll(routes) && sameNetworks)) {
      return;
    }
    RouteTable table = tables.apply(service.getId(), all);
    for (RouteTable.Entry entry : table.entries()) {
      Route route = entry.route();
      if (entry.service().getId().equals(service.getId()) && (!sameNetworks || !old.contains(route))) {
        Optional.of(entry.problem()).filter(problem -> !problem.isEmpty())
            .or(() -> route.secrets().stream().flatMap(name -> unusable(route, table.secret(name).orElseThrow()).stream())
                .findFirst())
            .ifPresent(problem -> {
              throw Refusal.invalidArgument("route " + route.name() + ": " + problem);
            });
      }
    }
    checkPortsAreFree(tx, all, table.settings());
  }

  /** The proxy service is created shortly after the first route, and a deploy is checked before either exists. */
  private static void checkAvoidsProxyPorts(StoreView all, ServiceSpec before, ServiceSpec spec) {
    for (int port : UnreadableRecordException.skipping(() -> RouteProxy.ports(RouteTable.settings(all))).orElse(List.of())) {
      if (publishes(spec, port) && !publishes(before, port) && !RouteTable.of(all).served().isEmpty()) {
        throw Refusal.of(Status.INVALID_ARGUMENT, ReasonCode.PORT_IN_USE, "port '" + port + "' " + ReasonCode.PORT_IN_USE
            + " by the proxy for routes: give the service the label " + Route.LABEL + " in place of the port");
      }
    }
  }

  private static boolean publishes(ServiceSpec spec, int port) {
    return spec.getEndpoint().getPortsList().stream()
        .anyMatch(its -> its.getPublishedPort() == port && its.getProtocol() == PortConfig.Protocol.TCP);
  }

  public static void checkPortsAreFree(StoreView visible, StoreView all, DoorSettings settings) {
    for (int port : RouteProxy.ports(settings)) {
      all.find(Index.SERVICE_BY_PORT, Index.portKey(port)).stream()
          .filter(other -> !RouteProxy.is(other.getSpec().getAnnotations()) && publishes(other.getSpec(), port)).findFirst()
          .ifPresent(other -> {
            throw Refusal.invalidArgument("routes need port " + port + ", which " + nameFor(visible, other)
                + " publishes: remove "
                + "it there, or give routes other ports with \"swarmctl cluster update default --route-ports 8080,8443\"");
          });
    }
  }

  private static String nameFor(StoreView visible, Service service) {
    return visible.get(Table.SERVICE, service.getId()).isPresent() ? "service " + service.getSpec().getAnnotations().getName()
        : "another service";
  }

  /** For new data of a secret. */
  public static void checkSecret(Transaction tx, Secret next) {
    users(Calls.unfiltered(tx), next).flatMap(service -> Route.of(service.getSpec().getAnnotations()).stream())
        .flatMap(route -> unusable(route, next).stream()).findFirst().ifPresent(problem -> {
          throw Refusal.invalidArgument("a route uses this secret, and the new " + problem);
        });
  }

  public static void checkUnused(Transaction tx, Secret secret) {
    users(Calls.unfiltered(tx), secret).filter(_ -> !secret.getFormer()).findFirst().ifPresent(service -> {
      throw Refusal.invalidArgument("secret '" + secret.getSpec().getAnnotations().getName() + "' is in use by a route of "
          + nameFor(tx, service));
    });
  }

  private static Stream<Service> users(StoreView all, Secret secret) {
    return all.find(Index.SERVICE_BY_ROUTE, Index.ROUTED).stream().filter(service -> ServingVersion.specs(service).stream()
        .flatMap(spec -> Route.of(spec.getAnnotations()).stream()).flatMap(route -> route.secrets().stream())
        .anyMatch(secret.getSpec().getAnnotations().getName()::equalsIgnoreCase));
  }

  private static Optional<String> unusable(Route route, Secret secret) {
    String name = secret.getSpec().getAnnotations().getName();
    byte[] data = secret.getSpec().getData().toByteArray();
    try {
      if (name.equalsIgnoreCase(route.users())) {
        Passwords.check(data);
      }
      if (name.equalsIgnoreCase(route.cert())) {
        checkCertificate(route.host(), data);
      }
      return Optional.empty();
    } catch (IllegalArgumentException wrong) {
      return Optional.of("secret " + name + " " + wrong.getMessage());
    } catch (IdentityException | CertificateParsingException unreadable) {
      return Optional.of("secret " + name + " has no RSA or ECDSA key with its certificate");
    }
  }

  private static void checkCertificate(String host, byte[] data) throws CertificateParsingException {
    var _ = RouteSecrets.pem(data);
    X509Certificate leaf = RouteSecrets.leaf(data);
    if (!PrivateKeys.matches(PrivateKeys.parse(data), leaf.getPublicKey())) {
      throw new IllegalArgumentException("has a key that does not match its first certificate");
    }
    if (Stream.ofNullable(leaf.getSubjectAlternativeNames()).flatMap(Collection::stream)
        .noneMatch(name -> name.getFirst().equals(DNS_NAME) && HostNames.certifies((String) name.get(1), host))) {
      throw new IllegalArgumentException("has a certificate that is not valid for " + host);
    }
  }
}
