package io.swarmd.routes;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Secret;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.ListRoutesRequest;
import io.swarmd.api.v1.ListRoutesResponse;
import io.swarmd.api.v1.RetryCertificateRequest;
import io.swarmd.api.v1.RetryCertificateResponse;
import io.swarmd.api.v1.RoutesGrpc;
import io.swarmd.api.v1.UpdateDoorSettingsRequest;
import io.swarmd.api.v1.UpdateDoorSettingsResponse;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.route.RouteUse;
import io.swarmd.http.OutboundClient;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.certificate.CertificateText;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.text.VisibleText;
import io.swarmd.proto.CallingUser;
import io.swarmd.routes.certificate.OrderRules;
import io.swarmd.store.Records;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.access.VisibleObjects;
import io.swarmd.store.route.ProxyReports;
import io.swarmd.store.route.RouteTable;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The calls for routes (docs/reference/routes.md, 6). Members see the routes of their services. */
public final class RoutesService extends RoutesGrpc.RoutesImplBase {

  private static final int MAX_PORT = 65_535;
  private static final int MAX_SETTINGS_BYTES = 256 << 10;
  private static final int MAX_SUBNETS = 1000;
  private static final String SET = "set";

  private final Environment environment;
  private final Calls calls;
  private final Store store;
  private final ProxyReports reports;
  private final StoredPolicy policy = new StoredPolicy();

  public RoutesService(ManagerContext manager, ProxyReports reports) {
    this.environment = manager.environment();
    this.calls = manager.newCalls();
    this.store = manager.store();
    this.reports = reports;
  }

  @Override
  public void listRoutes(ListRoutesRequest request, StreamObserver<ListRoutesResponse> observer) {
    calls.read(observer, () -> {
      Optional<User> user = CallingUser.current();
      return _ -> list(store.view(), user);
    });
  }

  private ListRoutesResponse list(StoreView all, Optional<User> user) {
    Rights rights = policy.rightsOf(user, all);
    StoreView visible = VisibleObjects.of(all, rights);
    ListRoutesResponse.Builder response = ListRoutesResponse.newBuilder()
        .setLocalCa(ProxySecrets.keys(all.get(Table.SECRET, ProxySecrets.KEYS)).getLocalCa());
    RouteHealth health = new RouteHealth(all, environment.now(), reports);
    health.routes().stream()
        .filter(route -> visible.get(Table.SERVICE, route.getServiceId()).isPresent())
        .forEach(response::addRoutes);
    if (rights.admin()) {
      response.addAllWarnings(health.nodeWarnings());
      health.singleProxyWarning().ifPresent(response::addWarnings);
      DoorSettings settings = RouteTable.settings(all);
      response.setSettings(settings.toBuilder().setAcmeEab(settings.getAcmeEab().isEmpty() ? "" : SET)
          .setAcmeDnsHook(settings.getAcmeDnsHook().isEmpty() ? "" : SET));
    }
    return response.build();
  }

  @Override
  public void retryCertificate(RetryCertificateRequest request, StreamObserver<RetryCertificateResponse> observer) {
    calls.write(observer, () -> {
      Optional<User> user = CallingUser.current();
      return tx -> retry(request.getHost(), Calls.unfiltered(tx), user);
    });
  }

  private RetryCertificateResponse retry(String host, Transaction all, Optional<User> user) {
    Rights rights = policy.rightsOf(user, all);
    RouteTable table = RouteTable.of(all);
    if (table.served().stream()
        .noneMatch(entry -> entry.route().host().equals(host) && rights.owns(entry.service().getSpec().getAnnotations()))) {
      throw Refusal.notFound("route", VisibleText.value(host));
    }
    Optional<Secret> secret = all.get(Table.SECRET, ProxySecrets.idOf(host));
    HostCertificate stored = ProxySecrets.certificate(secret);
    Instant now = environment.now();
    if (!table.hosts().get(host).hasManagedCertificate()
        || (HostNames.isLocal(host) && !OrderRules.holdsBackSuccessor(stored, now))) {
      throw Refusal.failedPrecondition("no certificate is ordered for " + host + ": it is plain, local, or has cert=");
    }
    if (stored.getCovered()) {
      throw Refusal.failedPrecondition("no certificate is ordered for " + host + ": it uses that of the wildcard route");
    }
    OrderRules.limitedUntil(stored, now).ifPresent(until -> {
      throw Refusal.failedPrecondition("the CA will not accept an order for " + host + " before " + until);
    });
    HostCertificate next = OrderRules.retried(stored, now);
    if (!next.equals(stored)) {
      all.update(Table.SECRET, InternalSecrets.with(ProxySecrets.idOf(host), next, secret));
    }
    return RetryCertificateResponse.getDefaultInstance();
  }

  @Override
  public void updateDoorSettings(UpdateDoorSettingsRequest request, StreamObserver<UpdateDoorSettingsResponse> observer) {
    calls.write(observer, () -> {
      DoorSettings requested = checked(request.getSettings());
      List<FieldDescriptor> fields = request.getFieldsList().stream().map(RoutesService::field).toList();
      return tx -> {
        Optional<Secret> stored = tx.get(Table.SECRET, ProxySecrets.SETTINGS);
        DoorSettings.Builder settings = ProxySecrets.settings(stored).toBuilder();
        fields.forEach(field -> settings.setField(field, requested.getField(field)));
        Records.put(tx, Table.SECRET, InternalSecrets.with(ProxySecrets.SETTINGS, settings.build(), stored));
        if (!RouteTable.of(tx).served().isEmpty()) {
          RouteUse.checkPortsAreFree(tx, tx, settings.build());
        }
        return UpdateDoorSettingsResponse.getDefaultInstance();
      };
    });
  }

  private static FieldDescriptor field(String name) {
    FieldDescriptor field = DoorSettings.getDescriptor().findFieldByName(name);
    require(field != null && field.getNumber() != DoorSettings.PLACEMENT_FIELD_NUMBER, VisibleText.value(name),
        "is not a setting");
    return field;
  }

  private static DoorSettings checked(DoorSettings requested) {
    require(requested.getSerializedSize() <= MAX_SETTINGS_BYTES, "the settings", "must not exceed 256 KiB");
    checkAddress("acme-url", requested.getAcmeUrl());
    require(requested.getAcmeUrl().isEmpty() || URI.create(requested.getAcmeUrl()).getUserInfo() == null, "acme-url",
        "cannot have a password");
    checkAddress("acme-dns-hook", requested.getAcmeDnsHook());
    require(requested.getAcmeEmail().matches("|[\\w.+-]+@[\\w.-]+"), "acme-email", "is not an email address");
    require(requested.getAcmeEab().matches("|[!-~]+:[\\w=-]{22,}"), "acme-eab", "is not KEY-ID:KEY, with the key in Base64");
    List<Integer> ports = requested.getRoutePortsList();
    require(ports.isEmpty() || (ports.size() == 2 && ports.stream().filter(port -> port >= 1 && port <= MAX_PORT).distinct()
        .count() == 2), "route-ports", "needs two ports, for HTTP and for HTTPS, as in 8080,8443");
    DoorSettings.Builder checked = requested.toBuilder().setRouteHealthPath(healthPath(requested.getRouteHealthPath()))
        .clearTrustedProxies().addAllTrustedProxies(subnets("trusted-proxies", requested.getTrustedProxiesList()))
        .clearProxyProtocolFrom().addAllProxyProtocolFrom(subnets("proxy-protocol-from", requested.getProxyProtocolFromList()));
    try {
      checked.setAcmeCaBytes(CertificateText.require(requested.getAcmeCaBytes()));
    } catch (IllegalArgumentException wrong) {
      throw Refusal.invalidArgument("acme-ca " + wrong.getMessage());
    }
    require(requested.getAcmeCa().isEmpty() || !checked.getAcmeCa().isEmpty(), "acme-ca", "holds no certificate in PEM form");
    return checked.build();
  }

  private static List<String> subnets(String name, List<String> texts) {
    require(texts.size() <= MAX_SUBNETS, name, "may have at most " + MAX_SUBNETS + " entries");
    return texts.stream().map(text -> Subnet.parse(text).map(Subnet::toString)
        .or(() -> IpAddress.parse(text).map(IpAddress::toString)).orElseThrow(() ->
            Refusal.invalidArgument(name + " has '" + VisibleText.value(text) + "', which is not an address or subnet")))
        .toList();
  }

  private static String healthPath(String text) {
    try {
      if (!text.isEmpty()) {
        var _ = Route.path(text);
      }
      return text;
    } catch (IllegalArgumentException wrong) {
      throw Refusal.invalidArgument("route-health-path: " + wrong.getMessage());
    }
  }

  /** The message does not repeat the address, which may hold a password. */
  private static void checkAddress(String name, String url) {
    try {
      require(url.isEmpty() || (OutboundClient.address(url).getRawQuery() == null && !url.contains("#")), name,
          "cannot have ? or #");
    } catch (IOException wrong) {
      throw Refusal.invalidArgument(name + " must be an address that begins with https://");
    }
  }

  private static void require(boolean condition, String name, String message) {
    if (!condition) {
      throw Refusal.invalidArgument(name + " " + message);
    }
  }
}
