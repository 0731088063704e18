package io.swarmd.model.feature;

import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Volume;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TeamQuota;
import io.swarmd.model.access.Policy;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.files.Upload;
import io.swarmd.model.image.RegistryLogin;
import io.swarmd.model.label.KnownLabels;
import io.swarmd.model.label.Label;
import io.swarmd.model.network.NetworkDrivers;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.release.Release;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteOptions;
import io.swarmd.model.route.RouteWords;
import io.swarmd.model.schedule.Schedule;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A feature that managers before some release would ignore or crash on. Pure.
 *
 * @param feature in words for users, such as "label swarmd.schedule of service nightly"
 */
public record Need(Release release, String feature) {

  /** An older leader treats the request as an update to the same spec, and so loses the previous one. */
  public static final Need ROLLBACK_TO_VERSION = new Need(Release.THIRD, "a rollback to a numbered version");

  /** An older leader would start tasks on any node. */
  public static final Need VOLUME_HOMES = new Need(Release.FOURTH, "a home for a volume");

  public static final Need STACK_REVISIONS = new Need(Release.SIXTH, "a revision of a stack");
  public static final Need LARGE_REVISIONS = new Need(Release.SEVENTH, "a stack with more than 512 KiB of specs");
  public static final Need WEBHOOK = new Need(Release.FOURTH, "a webhook");

  /** No write needs it: these backups are automatic, and older managers can store their record and key, so they may join. */
  public static final Need SWARM_BACKUPS = new Need(Release.FOURTH, "an automatic swarm backup");

  public static final Need ROUTES = new Need(Release.FOURTH, "a setting for routes");
  /** An older manager would send its proxies no such route or setting. */
  public static final Need HASHED_PASSWORDS = new Need(Release.FIFTH, "a hashed password for a route");
  public static final Need LOAD_BALANCER = new Need(Release.FIFTH, "a health path or the PROXY protocol for routes");

  public static final Need BACKUPS = new Need(Release.FOURTH, "a backup to a target");

  public static final Need STACK_BACKUPS = new Need(Release.SEVENTH, "a backup of a stack, of a directory or in pause mode");

  /** An older leader would not renew it, and would accept it after the provider has removed its user. */
  public static final Need RENEWED_LOGINS = new Need(Release.SEVENTH, "a renewed login");

  /** An older manager would still accept these logins. */
  public static final Need REVOCATIONS = new Need(Release.SEVENTH, "ending a user's logins");

  /** An older leader would write to it, and prune it. */
  public static final Need READ_ONLY_TARGET = new Need(Release.FIFTH, "a read-only backup target");

  /** An older leader would detach the disks of the original swarm. */
  public static final Need DRILL = new Need(Release.EIGHTH, "a restore drill");

  /** An older leader would delete the replaced files if an undo failed. */
  public static final Need UNDO_RESTORE = new Need(Release.FIFTH, "undoing a restore");

  /**
   * The feature that a write requires, apart from its {@link NewField}s. Only additions and changes count: an older leader may
   * have accepted the rest, and users must be able to remove it.
   *
   * @param before an empty object if the write creates one
   * @param engines whether any node is a stock Docker Engine
   */
  public static Optional<Need> of(Message before, Message after, BooleanSupplier engines) {
    return switch (after) {
      case Service service -> ofLabels((Service) before, service.getSpec());
      case Network network when !NetworkTraits.encrypted((Network) before) && getsWireGuard(network, engines) ->
          third("WireGuard for network " + network.getSpec().getAnnotations().getName());
      case Network network when !((Network) before).hasSpec() && hasThirdPartyDriver(network) ->
          Optional.of(new Need(Release.SEVENTH, "the driver of network " + network.getSpec().getAnnotations().getName()));
      case Secret secret when isLogin(secret) && !isLogin((Secret) before) ->
          third("registry login " + secret.getSpec().getAnnotations().getName());
      case Secret secret when secret.getSpec().hasDriver() && !((Secret) before).getSpec().hasDriver() ->
          Optional.of(new Need(Release.FOURTH, "the driver of secret " + secret.getSpec().getAnnotations().getName()));
      case Secret secret when TargetSecrets.is(secret) && TargetSecrets.of(secret).filter(BackupTarget::getReadOnly).isPresent()
          -> Optional.of(READ_ONLY_TARGET);
      case Secret secret when hasLoadBalancerSettings(secret) -> Optional.of(LOAD_BALANCER);
      case Volume volume when !((Volume) before).hasSpec() ->
          third("cluster volume " + volume.getSpec().getAnnotations().getName());
      case Resource resource when VolumeBackup.of(resource).filter(VolumeBackup::needsSeventhRelease).isPresent() ->
          Optional.of(STACK_BACKUPS);
      case Resource resource when resource.getId().equals(Policy.ID) -> ofPolicy(Policy.of(resource).message());
      default -> Optional.empty();
    };
  }

  public static Need of(DoorSettings settings) {
    return settings.getRouteHealthPath().isEmpty() && settings.getProxyProtocolFromCount() == 0 ? ROUTES : LOAD_BALANCER;
  }

  /** The error for users, naming the managers that lack the release. Empty if none does. */
  public Optional<String> rejection(Collection<Node> managers) {
    String older = managers.stream().filter(node -> release.isUnknownTo(node.getDescription())).map(Release::nameWithVersion)
        .sorted().collect(Collectors.joining(", "));
    return older.isEmpty() ? Optional.empty() : Optional.of(feature + " needs a newer swarmd on all managers: upgrade " + older
        + " first (if one no longer exists, remove it)");
  }

  private static Optional<Need> ofPolicy(AccessPolicy policy) {
    if (policy.getRevocationsCount() > 0) {
      return Optional.of(REVOCATIONS);
    }
    OidcProvider oidc = policy.getOidc();
    List<TeamQuota> quotas = policy.getTeamsList().stream().map(Team::getQuota).toList();
    return Stream.of(Map.entry("oidc.client_secret", !oidc.getClientSecret().isEmpty()),
            Map.entry("oidc.device_authorization_endpoint", !oidc.getDeviceAuthorizationEndpoint().isEmpty()),
            Map.entry("oidc.trust_email", oidc.getTrustEmail()),
            Map.entry("hosts", policy.getTeamsList().stream().anyMatch(team -> team.getHostsCount() > 0)),
            Map.entry("quota.store", quotas.stream().anyMatch(quota -> quota.getStoreBytes() > 0)),
            Map.entry("quota.addresses", quotas.stream().anyMatch(quota -> quota.getAddresses() > 0)))
        .filter(Map.Entry::getValue).findFirst().map(key -> new Need(Release.FOURTH, key.getKey() + " in the access policy"))
        .or(() -> third("an access policy"));
  }

  private static boolean hasThirdPartyDriver(Network network) {
    return NetworkDrivers.isThirdParty(network.getSpec().getDriverConfig().getName());
  }

  private static Optional<Need> third(String feature) {
    return Optional.of(new Need(Release.THIRD, feature));
  }

  /** The feature that a new spec's labels require. Those of the previous spec are not new, so a rollback is always possible. */
  public static Optional<Need> ofLabels(Service before, ServiceSpec spec) {
    Annotations requested = spec.getAnnotations();
    if (BackupLabels.needsSeventhRelease(spec) && !BackupLabels.needsSeventhRelease(before.getSpec())
        && !BackupLabels.needsSeventhRelease(before.getPreviousSpec())) {
      return Optional.of(STACK_BACKUPS);
    }
    if (hasUploads(spec) && !hasUploads(before.getSpec()) && !hasUploads(before.getPreviousSpec())) {
      return Optional.of(new Need(Upload.SINCE, "an uploaded directory of service " + requested.getName()));
    }
    if (hasNewRouteOptions(spec) && !hasNewRouteOptions(before.getSpec()) && !hasNewRouteOptions(before.getPreviousSpec())) {
      return Optional.of(new Need(Release.FIFTH, "an option in label " + Route.LABEL + " of service " + requested.getName()));
    }
    return KnownLabels.in(requested).filter(label -> label.neededBy() != Label.NeededBy.NOBODY)
        .filter(label -> differs(label, before.getSpec().getAnnotations(), requested)
            && differs(label, before.getPreviousSpec().getAnnotations(), requested))
        .max(Comparator.comparing(Label::since))
        .map(label -> new Need(label.since(), "label " + label.name() + " of service " + requested.getName()))
        .map(need -> hasZoneForHelper(requested) && need.release().isBefore(Release.FOURTH)
            ? new Need(Release.FOURTH, "label " + Schedule.ZONE + " combined with swarm-cronjob labels") : need)
        .filter(need -> Release.FOURTH.isBefore(need.release()) || !addsBackups(before, spec))
        .or(() -> Optional.of(new Need(Release.FOURTH, "label " + BackupLabels.SCHEDULE + " of a volume of service "
            + requested.getName())).filter(_ -> addsBackups(before, spec)));
  }

  private static boolean hasUploads(ServiceSpec spec) {
    return !Upload.in(spec.getTask().getContainer()).isEmpty();
  }

  private static boolean hasNewRouteOptions(ServiceSpec spec) {
    return RouteWords.hasQuotedValue(spec.getAnnotations().getLabelsOrDefault(Route.LABEL, ""))
        || Route.of(spec.getAnnotations()).stream().anyMatch(route -> !route.options().equals(RouteOptions.NONE));
  }

  private static boolean hasLoadBalancerSettings(Secret secret) {
    return secret.getId().equals(ProxySecrets.SETTINGS)
        && UnreadableRecordException.skipping(() -> of(ProxySecrets.settings(Optional.of(secret))))
            .filter(LOAD_BALANCER::equals).isPresent();
  }

  private static boolean addsBackups(Service before, ServiceSpec spec) {
    return Stream.of(before.getSpec(), before.getPreviousSpec())
        .noneMatch(old -> BackupLabels.of(old).keySet().containsAll(BackupLabels.of(spec).keySet()));
  }

  private static boolean hasZoneForHelper(Annotations service) {
    return Schedule.usesHelperLabels(service) && service.containsLabels(Schedule.ZONE);
  }

  private static boolean differs(Label label, Annotations before, Annotations requested) {
    return !requested.getLabelsOrThrow(label.name()).equals(before.getLabelsMap().get(label.name()));
  }

  /** An older leader would choose IPsec, and the choice is final. */
  private static boolean getsWireGuard(Network network, BooleanSupplier engines) {
    String choice = network.getSpec().getDriverConfig().getOptionsOrDefault(NetworkTraits.ENCRYPTION, "");
    return NetworkTraits.encrypted(network) && NetworkTraits.overlay(network)
        && (choice.isEmpty() ? !engines.getAsBoolean() : choice.equals(NetworkTraits.WIREGUARD));
  }

  private static boolean isLogin(Secret secret) {
    return secret.getSpec().getAnnotations().containsLabels(RegistryLogin.LABEL);
  }
}
