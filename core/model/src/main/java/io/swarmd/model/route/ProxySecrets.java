package io.swarmd.model.route;

import com.google.protobuf.Message;
import io.swarmd.api.Secret;
import io.swarmd.api.v1.DoorKeys;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.model.secret.InternalSecrets;
import java.util.Optional;

/** What managers store for proxies. It is kept in {@link InternalSecrets} (docs/reference/route-certificates.md, 1). Pure. */
public final class ProxySecrets {

  public static final String PREFIX = RouteProxy.LABEL + ".";
  public static final String SETTINGS = PREFIX + "settings";
  public static final String KEYS = PREFIX + "keys";
  public static final String RELEASED = PREFIX + "released";
  public static final String HOST_PREFIX = PREFIX + "host.";

  private static final String LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";

  private ProxySecrets() {}

  public static boolean is(Message object) {
    return object instanceof Secret secret && secret.getId().startsWith(PREFIX);
  }

  public static String idOf(String host) {
    return HOST_PREFIX + host;
  }

  public static Optional<String> hostOf(String secretId) {
    return Optional.of(secretId).filter(id -> id.startsWith(HOST_PREFIX)).map(id -> id.substring(HOST_PREFIX.length()));
  }

  public static DoorSettings settings(Optional<Secret> stored) {
    return InternalSecrets.read(stored, DoorSettings.getDefaultInstance());
  }

  public static DoorKeys keys(Optional<Secret> stored) {
    return InternalSecrets.read(stored, DoorKeys.getDefaultInstance());
  }

  public static HostCertificate certificate(Optional<Secret> stored) {
    return InternalSecrets.read(stored, HostCertificate.getDefaultInstance());
  }

  public static String acmeUrl(DoorSettings settings) {
    return settings.getAcmeUrl().isEmpty() ? LETS_ENCRYPT : settings.getAcmeUrl();
  }
}
