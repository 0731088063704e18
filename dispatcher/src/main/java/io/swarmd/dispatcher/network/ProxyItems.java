package io.swarmd.dispatcher.network;

import io.swarmd.api.Secret;
import io.swarmd.api.v1.DoorCertificate;
import io.swarmd.api.v1.DoorConfig;
import io.swarmd.api.v1.DoorRoute;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.route.Header;
import io.swarmd.model.route.Passwords;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.route.RouteSecrets;
import io.swarmd.store.Change;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.RouteTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes, certificates and settings that proxies need. Only nodes with a proxy get them (docs/reference/routes.md, 2.2). */
final class ProxyItems {

  private static final Logger log = LoggerFactory.getLogger(ProxyItems.class);

  private final Topics topics;
  /** As {@link RouteTable#certificates}. */
  private Map<String, String> certificates = Map.of();

  ProxyItems(Topics topics) {
    this.topics = topics;
  }

  static boolean areChangedBy(Change<?> change, StoreView after) {
    return ProxySecrets.is(change.object()) || RouteTable.isChangedBy(change, after);
  }

  void apply(List<? extends Change<?>> changes, StoreView after) {
    boolean changesTable = false;
    for (Change<?> change : changes) {
      if (areChangedBy(change, after)) {
        Optional<String> host = ProxySecrets.hostOf(change.id());
        changesTable |= host.isEmpty();
        host.filter(name -> "".equals(certificates.get(name))).flatMap(name -> ordered(name, after))
            .ifPresent(item -> topics.publish(topics.proxy(), item, false));
      }
    }
    if (changesTable) {
      replace(after);
    }
  }

  /** While the settings are unreadable, the published items stay as they are. A manager that has none uses the defaults. */
  void replace(StoreView view) {
    UnreadableRecordException.skipping(() -> RouteTable.of(view))
        .or(() -> topics.proxy().items().all().isEmpty() ? Optional.of(RouteTable.withDefaultSettings(view)) : Optional.empty())
        .ifPresent(table -> replace(table, view));
  }

  private void replace(RouteTable table, StoreView view) {
    certificates = table.certificates();
    List<NetworkChange> items = new ArrayList<>();
    items.add(NetworkChange.newBuilder().setDoor(DoorConfig.newBuilder()
        .setThumbprint(UnreadableRecordException
            .skipping(() -> ProxySecrets.keys(view.get(Table.SECRET, ProxySecrets.KEYS)).getThumbprint()).orElse(""))
        .addAllTrustedProxies(table.settings().getTrustedProxiesList()).setHttpsPort(RouteProxy.ports(table.settings())
            .getLast()))
        .build());
    table.served().forEach(entry -> route(entry, table).ifPresent(items::add));
    certificates.forEach((host, secret) -> (secret.isEmpty() ? ordered(host, view)
        : read(table, secret, RouteSecrets::pem).map(pem -> certificate(host, pem, false))).ifPresent(items::add));
    Set<NetworkChange> kept = items.stream().map(Removals::of).collect(Collectors.toSet());
    topics.proxy().items().all().stream().map(Removals::of).filter(removal -> !kept.contains(removal)).toList()
        .forEach(removal -> topics.publish(topics.proxy(), removal, false));
    items.forEach(item -> topics.publish(topics.proxy(), item, false));
  }

  /** Empty if its passwords cannot be read: it must not be open to all. */
  private static Optional<NetworkChange> route(RouteTable.Entry entry, RouteTable table) {
    Route route = entry.route();
    Optional<List<String>> logins =
        route.users().isEmpty() ? Optional.of(List.of()) : read(table, route.users(), Passwords::read).map(Passwords::logins)
            .filter(digests -> !digests.isEmpty());
    return logins.map(digests -> NetworkChange.newBuilder().setRoute(DoorRoute.newBuilder().setName(route.name())
        .setServiceId(entry.service().getId()).addAllNetworkIds(entry.networkIds()).setPort(entry.port()).setStrip(route.strip())
        .setPlain(route.plain()).setH2C(route.h2c()).setRedirect(route.redirect()).addAllLogins(digests)
        .setHsts(route.options().hsts()).setLog(route.options().log()).setCompress(route.options().compress())
        .addAllRequestHeaders(route.options().requestHeaders().stream().map(Header::toWire).toList())
        .addAllResponseHeaders(route.options().responseHeaders().stream().map(Header::toWire).toList())).build());
  }

  private static <T> Optional<T> read(RouteTable table, String secret, Function<byte[], T> parser) {
    try {
      return table.secret(secret).map(Secret::getSpec).map(spec -> parser.apply(spec.getData().toByteArray()));
    } catch (IllegalArgumentException wrong) {
      log.warn("a route is not served: secret {} {}", secret, wrong.getMessage());
      return Optional.empty();
    }
  }

  private static Optional<NetworkChange> ordered(String host, StoreView view) {
    return UnreadableRecordException
        .skipping(() -> ProxySecrets.certificate(view.get(Table.SECRET, ProxySecrets.idOf(host))).getIssued().getPem())
        .filter(pem -> !pem.isEmpty()).map(pem -> certificate(host, pem, true));
  }

  private static NetworkChange certificate(String host, String pem, boolean ordered) {
    return NetworkChange.newBuilder().setCertificate(DoorCertificate.newBuilder().setHost(host).setPem(pem).setOrdered(ordered))
        .build();
  }
}
