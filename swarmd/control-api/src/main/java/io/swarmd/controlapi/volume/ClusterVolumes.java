package io.swarmd.controlapi.volume;

import io.grpc.Status;
import io.swarmd.api.CapacityRange;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.CreateVolumeResponse;
import io.swarmd.api.GetVolumeRequest;
import io.swarmd.api.GetVolumeResponse;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.ListVolumesResponse;
import io.swarmd.api.RemoveVolumeRequest;
import io.swarmd.api.RemoveVolumeResponse;
import io.swarmd.api.UpdateVolumeRequest;
import io.swarmd.api.UpdateVolumeResponse;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeSecret;
import io.swarmd.api.VolumeSpec;
import io.swarmd.controlapi.call.KnownValues;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.listing.Listing;
import io.swarmd.loop.Environment;
import io.swarmd.model.id.ObjectId;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.volume.DriverName;
import io.swarmd.model.volume.VolumeSource;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The calls for cluster volumes (control sheet, section 13). Each checks its request and returns the rule to run. They only change
 * the object; the leader has the driver make, attach and delete the storage.
 */
public final class ClusterVolumes {

  private static final Logger log = LoggerFactory.getLogger(ClusterVolumes.class);

  private final Environment environment;

  public ClusterVolumes(Environment environment) {
    this.environment = environment;
  }

  public Function<StoreView, GetVolumeResponse> get(GetVolumeRequest request) {
    return view -> GetVolumeResponse.newBuilder().setVolume(find(view, request.getVolumeId())).build();
  }

  private static Volume find(StoreView view, String id) {
    return view.get(Table.VOLUME, id).orElseThrow(() -> Refusal.notFound("volume", id));
  }

  public Function<StoreView, ListVolumesResponse> list(ListVolumesRequest request) {
    ListVolumesRequest.Filters filters = request.getFilters();
    return view -> ListVolumesResponse.newBuilder().addAllVolumes(Listing.of(view, Table.VOLUME)
        .names(filters.getNamesList())
        .idPrefixes(filters.getIdPrefixesList())
        .where(filters.getGroupsList(), (volume, group) -> volume.getSpec().getGroup().equals(group))
        .where(filters.getDriversList(), (volume, driver) -> DriverName.isSame(volume.getSpec().getDriver().getName(), driver))
        .namePrefixes(filters.getNamePrefixesList())
        .labels(filters.getLabelsMap(), volume -> volume.getSpec().getAnnotations().getLabelsMap())
        .result()).build();
  }

  public Function<Transaction, CreateVolumeResponse> create(CreateVolumeRequest request) {
    VolumeSpec spec = request.getSpec();
    check(request.hasSpec(), spec);
    String id = ObjectId.next(environment.random());
    return tx -> {
      checkSecrets(tx, spec.getSecretsList());
      return CreateVolumeResponse.newBuilder()
          .setVolume(store(tx, Volume.newBuilder().setId(id).setSpec(withSecretIds(tx, spec)).build())).build();
    };
  }

  private static void check(boolean present, VolumeSpec spec) {
    refuseIf(!present, "spec must not be nil");
    refuseIf(spec.getDriver().getName().isEmpty(), "driver must be specified");
    String name = spec.getAnnotations().getName();
    refuseIf(name.isEmpty(), "meta: name must be provided");
    refuseIf(VolumeSource.of(name).isGroup(), "name must not begin with group:, which is reserved for volume groups in mounts");
    refuseIf(!spec.hasAccessMode(), "AccessMode must not be nil");
    VolumeAccessMode mode = spec.getAccessMode();
    refuseIf(mode.getAccessTypeCase() == VolumeAccessMode.AccessTypeCase.ACCESSTYPE_NOT_SET,
        "Volume AccessMode must specify either Mount or Block access type");
    refuseIf(mode.getScope() == VolumeAccessMode.Scope.MULTI_NODE && mode.getSharing() == VolumeAccessMode.Sharing.NONE,
        "a volume of scope multi needs the sharing readonly, onewriter or all: with none only one task may use it at a time, "
            + "which is scope single");
    CapacityRange size = spec.getCapacityRange();
    refuseIf(size.getRequiredBytes() < 0 || size.getLimitBytes() < 0, "the size of a volume cannot be negative");
    refuseIf(size.getLimitBytes() != 0 && size.getLimitBytes() < size.getRequiredBytes(), "limit bytes ("
        + size.getLimitBytes() + "), the maximum size, are less than required bytes (" + size.getRequiredBytes()
        + "), the minimum");
    KnownValues.check(spec);
  }

  private static void refuseIf(boolean isWrong, String text) {
    if (isWrong) {
      throw Refusal.invalidArgument(text);
    }
  }

  private static void checkSecrets(StoreView view, List<VolumeSecret> secrets) {
    List<String> missing = secrets.stream().map(VolumeSecret::getSecret)
        .filter(secret -> secretId(view, secret).isEmpty()).toList();
    refuseIf(!missing.isEmpty(), (missing.size() > 1 ? "secrets" : "secret") + " not found: " + String.join(", ", missing));
  }

  /** Finds a secret by id, else by name. */
  private static Optional<String> secretId(StoreView view, String reference) {
    return view.get(Table.SECRET, reference).or(() -> view.byName(Table.SECRET, reference).stream().findFirst())
        .filter(secret -> !InternalSecrets.is(secret)).map(Table.SECRET::id);
  }

  /** Names of secrets become ids, as drivers get the secrets by those. What is not found stays. */
  private static VolumeSpec withSecretIds(StoreView view, VolumeSpec spec) {
    return spec.toBuilder().clearSecrets().addAllSecrets(spec.getSecretsList().stream()
        .map(secret -> secret.toBuilder().setSecret(secretId(view, secret.getSecret()).orElse(secret.getSecret())).build())
        .toList()).build();
  }

  private static Volume store(Transaction tx, Volume volume) {
    try {
      return tx.create(Table.VOLUME, volume);
    } catch (StoreException refused) {
      if (refused.reason() == StoreException.Reason.NAME_CONFLICT) {
        Volume other = tx.byName(Table.VOLUME, Table.VOLUME.objectName(volume)).iterator().next();
        throw Refusal.of(Status.UNKNOWN, refused.getMessage() + ": volume " + Table.VOLUME.objectName(other)
            + (other.getPendingDelete() ? " is still being removed" : " already exists"));
      }
      throw refused;
    }
  }

  /** Takes over labels and availability. A spec that changes anything else is refused. */
  public Function<Transaction, UpdateVolumeResponse> update(UpdateVolumeRequest request) {
    refuseIf(request.getVolumeId().isEmpty(), "VolumeID must not be empty");
    refuseIf(!request.hasSpec(), "Spec must not be empty");
    refuseIf(!request.hasVolumeVersion(), "VolumeVersion must not be empty");
    KnownValues.check(request.getSpec());
    return tx -> {
      Volume stored = find(tx, request.getVolumeId());
      VolumeSpec asked = withSecretIds(tx, request.getSpec());
      checkUnchanged(stored.getSpec(), asked);
      Volume.Builder changed = stored.toBuilder();
      changed.getSpecBuilder().setAvailability(asked.getAvailability()).getAnnotationsBuilder().clearLabels()
          .putAllLabels(asked.getAnnotations().getLabelsMap());
      changed.getMetaBuilder().setVersion(request.getVolumeVersion());
      return UpdateVolumeResponse.newBuilder().setVolume(tx.update(Table.VOLUME, changed.build())).build();
    };
  }

  private static void checkUnchanged(VolumeSpec stored, VolumeSpec asked) {
    checkUnchanged("Name", stored, asked, spec -> spec.getAnnotations().getName());
    checkUnchanged("Group", stored, asked, VolumeSpec::getGroup);
    checkUnchanged("AccessibilityRequirements", stored, asked, VolumeSpec::getAccessibilityRequirements);
    checkUnchanged("Driver", stored, asked, VolumeSpec::getDriver);
    checkUnchanged("AccessMode", stored, asked, VolumeSpec::getAccessMode);
    checkUnchanged("Secrets", stored, asked, VolumeSpec::getSecretsList);
    checkUnchanged("CapacityRange", stored, asked, VolumeSpec::getCapacityRange);
  }

  private static void checkUnchanged(String field, VolumeSpec stored, VolumeSpec asked, Function<VolumeSpec, Object> value) {
    refuseIf(!value.apply(stored).equals(value.apply(asked)), field + " cannot be updated");
  }

  /** Marks a volume, which the leader then has the driver delete. With force, the object goes at once and the storage stays. */
  public Function<Transaction, RemoveVolumeResponse> remove(RemoveVolumeRequest request) {
    return tx -> {
      Volume volume = find(tx, request.getVolumeId());
      if (request.getForce()) {
        tx.delete(Table.VOLUME, volume.getId());
        if (volume.hasVolumeInfo()) {
          log.warn("volume {} is removed by force: the storage stays, delete {} with the tools of the driver {}",
              Table.VOLUME.objectName(volume), volume.getVolumeInfo().getVolumeId(), volume.getSpec().getDriver().getName());
        }
      } else if (volume.getPublishStatusCount() > 0) {
        throw Refusal.failedPrecondition("volume is still in use");
      } else if (!volume.getPendingDelete()) {
        tx.update(Table.VOLUME, volume.toBuilder().setPendingDelete(true).build());
      }
      return RemoveVolumeResponse.getDefaultInstance();
    };
  }
}
