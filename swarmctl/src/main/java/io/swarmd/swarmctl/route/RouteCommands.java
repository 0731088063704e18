package io.swarmd.swarmctl.route;

import com.google.protobuf.Timestamp;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.ListRoutesRequest;
import io.swarmd.api.v1.ListRoutesResponse;
import io.swarmd.api.v1.RetryCertificateRequest;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.RouteChecks;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.OutputFormat;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.text.Columns;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** The commands for routes. Routes themselves are labels of services. */
public final class RouteCommands {

  private static final int DATE_LENGTH = 10;
  private static final Listing<RouteStatus> ROUTES = Listing.<RouteStatus>of(2, RouteStatus::getName, Output::json)
      .column("Route", RouteStatus::getName)
      .column("Service", RouteStatus::getServiceName)
      .column("Target", RouteStatus::getTarget)
      .column("Tasks", route -> Integer.toString(route.getTasks()))
      .column("Certificate", route -> route.getIssuer().isEmpty() ? "none" : route.getIssuer())
      .column("Until", route -> route.hasExpiresAt() ? formatTime(route.getExpiresAt()).substring(0, DATE_LENGTH) : "")
      .column("Status", RouteCommands::status)
      .wide()
      .column("Requests", route -> route.hasRates() ? perSecond(route.getRates().getRequests()) : "")
      .column("Errors", route -> route.hasRates() ? perSecond(route.getRates().getErrors()) : "")
      .column("Time", route -> route.getRates().getRequests() > 0 ? route.getRates().getResponseMillis() + " ms" : "")
      .column("Next Order", route -> route.hasNextTry() ? formatTime(route.getNextTry()) : "")
      .column("Problem", RouteStatus::getProblem);

  private RouteCommands() {}

  public static Group group() {
    return Group.of("route", "Manage routes from host names to services", () -> List.of(
        Command.of("ls", "List routes and their problems", "", ArgumentRule.none("ls command takes no arguments"),
            ROUTES.flags(), RouteCommands::printRoutes),
        Command.of("retry", "Retry the certificate orders of hosts now", "<host>...",
            ArgumentRule.some("host missing"), List.of(), in -> in.forEachArgument(host -> retry(in, host))),
        Command.of("ca", "Print the certificate of the CA that signs local names", "",
            ArgumentRule.none("ca command takes no arguments"), List.of(), RouteCommands::printCa),
        Command.of("settings", "Show route settings; change them with 'cluster update'", "",
            ArgumentRule.none("settings command takes no arguments"), List.of(), RouteCommands::printSettings)));
  }

  private static ListRoutesResponse list(Invocation in) {
    return in.routes().listRoutes(ListRoutesRequest.getDefaultInstance());
  }

  private static void printRoutes(Invocation in) {
    AtomicReference<ListRoutesResponse> response = new AtomicReference<>();
    ROUTES.show(in, () -> {
      response.set(list(in));
      return response.get().getRoutesList();
    }, routes -> explain(in, routes));
    if (OutputFormat.of(in) instanceof OutputFormat.Table) {
      in.warn(warnings(response.get()));
    }
  }

  private static String status(RouteStatus route) {
    if (!route.getProblem().isEmpty()) {
      return "problem";
    }
    return RouteChecks.whyUnchecked(route).isPresent() ? "unchecked" : "ok";
  }

  /** The routes of a service share most of their warnings. */
  private static List<String> warnings(ListRoutesResponse response) {
    Stream<String> ofRoutes = response.getRoutesList().stream()
        .flatMap(route -> route.getWarningsList().stream().map(warning -> route.getServiceName() + ": " + warning));
    return Stream.concat(ofRoutes, response.getWarningsList().stream()).distinct().map(VisibleText::value).toList();
  }

  private static String formatTime(Timestamp time) {
    return WireTime.instant(time).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static String perSecond(double rate) {
    return String.format(Locale.ROOT, "%.1f/s", rate);
  }

  private static void explain(Invocation in, List<RouteStatus> routes) {
    List<RouteStatus> failing = routes.stream().filter(route -> !status(route).equals("ok")).toList();
    if (!failing.isEmpty()) {
      in.out().println();
    }
    for (RouteStatus route : failing) {
      boolean isOfOrder = route.hasNextTry() && ReasonCode.CERTIFICATE.matches(route.getReason(), route.getProblem());
      in.out().println(VisibleText.value((route.getTarget().isEmpty() ? route.getServiceName() : route.getName()) + ": "
          + RouteChecks.whyUnchecked(route).orElse(route.getProblem())
          + (isOfOrder ? "; next try at " + formatTime(route.getNextTry()) : "")));
    }
  }

  private static void retry(Invocation in, String typed) {
    String host;
    try {
      host = HostNames.parse(typed.split("/", 2)[0]);
    } catch (IllegalArgumentException wrong) {
      throw new CommandException(wrong.getMessage());
    }
    var _ = in.routes().retryCertificate(RetryCertificateRequest.newBuilder().setHost(host).build());
    in.out().println(host);
  }

  private static void printCa(Invocation in) {
    String pem = list(in).getLocalCa();
    if (pem.isEmpty()) {
      throw new CommandException("the swarm creates this CA with its first route that has TLS");
    }
    in.out().print(pem);
  }

  private static void printSettings(Invocation in) {
    ListRoutesResponse answer = list(in);
    if (!answer.hasSettings()) {
      throw new CommandException("you may not see the settings of routes: that is for admins");
    }
    DoorSettings settings = answer.getSettings();
    Columns.properties().property("Ports", RouteProxy.ports(settings).getFirst() + "," + RouteProxy.ports(settings).getLast())
        .property("ACME URL", ProxySecrets.acmeUrl(settings)).optional("ACME CA", settings.getAcmeCa().isEmpty() ? "" : "set")
        .optional("ACME Email", settings.getAcmeEmail()).optional("ACME EAB", settings.getAcmeEab())
        .optional("ACME DNS Hook", settings.getAcmeDnsHook())
        .optional("Trusted Proxies", String.join(",", settings.getTrustedProxiesList()))
        .optional("PROXY Protocol From", String.join(",", settings.getProxyProtocolFromList()))
        .optional("Health Path", settings.getRouteHealthPath())
        .property("Traefik Labels", Boolean.toString(settings.getTraefikLabels())).print(in.out());
  }
}
