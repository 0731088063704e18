package io.swarmd.swarmctl.cluster;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.UpdateDoorSettingsRequest;
import io.swarmd.model.certificate.CertificateText;
import io.swarmd.model.text.PastedText;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import java.util.List;
import java.util.stream.Stream;

/** The flags of {@code cluster update} for routes. An empty value restores the default. */
final class RouteSettings {

  private static final Flag URL = Flag.text("--acme-url", "ACME directory URL for routes; empty for Let's Encrypt");
  private static final Flag CA = Flag.text("--acme-ca", "root certificate file for verifying the ACME server (PEM)");
  private static final Flag EMAIL = Flag.text("--acme-email", "contact email of the ACME account");
  private static final Flag EAB = Flag.text("--acme-eab", "ACME external account binding: KEY-ID:KEY");
  private static final Flag HOOK = Flag.text("--acme-dns-hook", "URL that receives the records for DNS challenges");
  private static final Flag PROXIES =
      Flag.text("--trusted-proxies", "comma-separated addresses or subnets whose X-Forwarded headers are trusted");
  private static final Flag PROXY_PROTOCOL =
      Flag.text("--proxy-protocol-from", "comma-separated addresses or subnets of load balancers that send the PROXY protocol");
  private static final Flag HEALTH = Flag.text("--route-health-path", "path for health checks of a load balancer, such as /up");
  private static final Flag PORTS = Flag.text("--route-ports", "80,443", "HTTP and HTTPS ports for routes");
  private static final Flag TRAEFIK = Flag.toggle("--traefik-labels", "also serve the Host rules in Traefik's labels");

  static final List<Flag> FLAGS = List.of(URL, CA, EMAIL, EAB, HOOK, PROXIES, PROXY_PROTOCOL, HEALTH, PORTS, TRAEFIK);

  private RouteSettings() {}

  /** Does nothing without any of the flags. Each is named as its field. */
  static void update(Invocation in) {
    List<String> fields =
        FLAGS.stream().map(Flag::name).filter(in::given).map(name -> name.substring(2).replace('-', '_')).toList();
    if (fields.isEmpty()) {
      return;
    }
    DoorSettings.Builder settings = DoorSettings.newBuilder().setAcmeUrl(word(in, URL)).setAcmeEmail(word(in, EMAIL))
        .setAcmeEab(word(in, EAB)).setAcmeDnsHook(word(in, HOOK)).addAllTrustedProxies(items(in, PROXIES))
        .addAllProxyProtocolFrom(items(in, PROXY_PROTOCOL)).setRouteHealthPath(word(in, HEALTH))
        .setTraefikLabels(in.on(TRAEFIK.name()));
    for (String port : items(in, PORTS)) {
      if (!port.matches("\\d{1,5}")) {
        throw PORTS.refusal(in.text(PORTS.name()), "needs two ports, as in 8080,8443");
      }
      settings.addRoutePorts(Integer.parseInt(port));
    }
    if (!word(in, CA).isEmpty()) {
      settings.setAcmeCaBytes(certificates(in, CA));
    }
    var _ = in.routes()
        .updateDoorSettings(UpdateDoorSettingsRequest.newBuilder().setSettings(settings).addAllFields(fields)
            .build());
  }

  /** Reads the file that the flag names. */
  static ByteString certificates(Invocation in, Flag file) {
    return FileArgument.of(in, file).read(text -> {
      byte[] certificates = CertificateText.require(text);
      if (certificates.length == 0) {
        throw new IllegalArgumentException("holds no certificate in PEM form");
      }
      return ByteString.copyFrom(certificates);
    });
  }

  private static String word(Invocation in, Flag flag) {
    return in.given(flag.name()) ? PastedText.trimmed(in.text(flag.name())) : "";
  }

  private static List<String> items(Invocation in, Flag flag) {
    return Stream.of(word(in, flag).split(",", -1)).map(PastedText::trimmed).filter(item -> !item.isEmpty()).toList();
  }
}
