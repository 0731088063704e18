package io.swarmd.store.access;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.Cluster;
import io.swarmd.api.Config;
import io.swarmd.api.Extension;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.Volume;
import io.swarmd.api.v1.ScheduledCommands;
import io.swarmd.api.v1.ServiceVersions;
import io.swarmd.api.v1.Team;
import io.swarmd.model.access.Rights;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.schedule.ExecRuns;
import io.swarmd.model.visibility.VisibleFields;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A view of the store for one caller (docs/reference/teams/calls.md, 2.2): hidden objects are absent, and other teams' objects
 * come without their contents. Immutable if the state is.
 */
public final class VisibleObjects implements StoreView {

  private final StoreView state;
  private final Rights rights;

  public VisibleObjects(StoreView state, Rights rights) {
    this.state = state;
    this.rights = rights;
  }

  /** Admins get the state itself. */
  public static StoreView of(StoreView state, Rights rights) {
    return rights.admin() ? state : new VisibleObjects(state, rights);
  }

  /** The objects that a view hides, for checks against all objects. Error messages must not name them. */
  public static <T extends Message> List<T> hidden(StoreView view, Index<T> index, String key) {
    return view instanceof VisibleObjects visible
        ? visible.state.find(index, key).stream().filter(object -> !visible.sees(object)).toList() : List.of();
  }

  /** The name and labels that determine an object's owner. Tasks and resources use those of their service. */
  public Annotations annotations(Message object) {
    return switch (object) {
      case Service service -> service.getSpec().getAnnotations();
      case Network network -> network.getSpec().getAnnotations();
      case Secret secret -> secret.getSpec().getAnnotations();
      case Config config -> config.getSpec().getAnnotations();
      case Volume volume -> volume.getSpec().getAnnotations();
      case Task task -> ofService(task.getServiceId()).orElse(task.getServiceAnnotations());
      case Resource resource -> serviceId(resource).flatMap(this::ofService)
          .or(() -> Home.of(resource).map(home -> VolumeNames.owner(home.name())))
          .or(() -> VolumeBackup.of(resource).map(state -> VolumeNames.owner(state.getVolume())))
          .orElse(Annotations.getDefaultInstance());
      default -> Annotations.getDefaultInstance();
    };
  }

  private Optional<Annotations> ofService(String id) {
    return state.get(Table.SERVICE, id).map(this::annotations);
  }

  /** The service that managers keep the resource for. Callers cannot choose ids, so they cannot forge such a resource. */
  private static Optional<String> serviceId(Resource resource) {
    return isHistory(resource) ? Optional.of(resource.getId()) : ExecRuns.serviceId(resource);
  }

  public static boolean isHistory(Resource resource) {
    return resource.getKind().equals(ServiceHistory.EXTENSION.getId());
  }

  /** The caller's team that owns the object. */
  public Optional<Team> teamOf(Message object) {
    return rights.teamOf(annotations(object));
  }

  public boolean owns(Message object) {
    return rights.admin() || teamOf(object).isPresent();
  }

  public boolean sees(Message object) {
    return owns(object) || rights.isKnown() && switch (object) {
      case Node _, Cluster _ -> true;
      case Service _, Task _ -> rights.seesAll();
      case Network network -> rights.seesAll() || NetworkTraits.ingress(network) || isAllowed(network);
      case Secret _, Config _, Volume _ -> rights.seesAll() || isAllowed(object);
      case Resource resource -> rights.seesAll()
          && (Home.of(resource).isPresent() || resource.getKind().equals(VolumeBackup.KIND)
              || serviceId(resource).flatMap(this::ofService).isPresent());
      case Extension extension -> InternalRecord.withKey(extension.getId())
          .filter(record -> record.visibility() == InternalRecord.Visibility.OWNERS).isPresent();
      default -> false;
    };
  }

  private boolean isAllowed(Message object) {
    return rights.teams().stream().anyMatch(team -> allows(team, object));
  }

  /** Whether the team's {@code allow} names the object. Like names in the store, these are compared without case. */
  public boolean allows(Team team, Message object) {
    List<String> names = switch (object) {
      case Network _ -> team.getAllow().getNetworksList();
      case Secret _ -> team.getAllow().getSecretsList();
      case Config _ -> team.getAllow().getConfigsList();
      case Volume _ -> team.getAllow().getVolumesList();
      default -> List.of();
    };
    return names.stream().anyMatch(annotations(object).getName()::equalsIgnoreCase);
  }

  /** Returns the object as the caller may see it; empty if it is hidden. */
  @SuppressWarnings("unchecked")
  public <T extends Message> Optional<T> shown(T object) {
    if (owns(object)) {
      return Optional.of(object instanceof Secret && !rights.admin() ? VisibleFields.of(object) : object);
    }
    return !sees(object) ? Optional.empty() : Optional.of((T) switch (object) {
      case Config config when isAllowed(config) -> config; // the team's tasks could print it
      case Node node -> VisibleFields.forViewers(withoutHiddenNetworks(node));
      case Resource resource -> forViewers(resource);
      default -> VisibleFields.forViewers(object);
    });
  }

  private Node withoutHiddenNetworks(Node node) {
    return rights.seesAll() ? node : node.toBuilder().clearAttachment().clearReleasedAddresses().clearAttachments()
        .addAllAttachments(node.getAttachmentsList().stream().filter(attached -> sees(attached.getNetwork())).toList()).build();
  }

  private static Resource forViewers(Resource resource) {
    Resource bare = VisibleFields.forViewers(resource);
    Any payload = resource.getPayload();
    if (resource.getKind().equals(VolumeBackup.KIND)) {
      return VolumeBackup.of(resource).map(state -> VolumeBackup.resource(VolumeBackup.forViewers(state), Optional.of(bare)))
          .orElse(bare);
    }
    try {
      Class<? extends Message> type = isHistory(resource) ? ServiceVersions.class : ScheduledCommands.class;
      return payload.is(type)
          ? bare.toBuilder().setPayload(Any.pack(VisibleFields.forViewers(payload.unpack(type)))).build() : bare;
    } catch (InvalidProtocolBufferException changedByAdmins) {
      return bare;
    }
  }

  /** Lazy, like the store's own collections: objects are checked and redacted only as far as the caller reads. */
  private <T extends Message> Collection<T> allShown(Collection<T> objects) {
    return new AbstractCollection<>() {
      @Override
      public Stream<T> stream() {
        return objects.stream().map(VisibleObjects.this::shown).filter(Optional::isPresent).map(Optional::get);
      }

      @Override
      public Iterator<T> iterator() {
        return stream().iterator();
      }

      @Override
      public Object[] toArray() {
        return stream().toArray();
      }

      @Override
      public boolean isEmpty() {
        return objects.stream().noneMatch(VisibleObjects.this::sees);
      }

      @Override
      public int size() {
        return (int) objects.stream().filter(VisibleObjects.this::sees).count();
      }
    };
  }

  @Override
  public StoreView unfiltered() {
    return state.unfiltered();
  }

  @Override
  public long version() {
    return state.version();
  }

  @Override
  public <T extends Message> Optional<T> get(Table<T> table, String id) {
    return state.get(table, id).flatMap(this::shown);
  }

  @Override
  public <T extends Message> Collection<T> all(Table<T> table) {
    return allShown(state.all(table));
  }

  @Override
  public <T extends Message> Collection<T> find(Index<T> index, String key) {
    return allShown(state.find(index, key));
  }

  @Override
  public <T extends Message> Collection<T> byName(Table<T> table, String name) {
    return allShown(state.byName(table, name));
  }

  @Override
  public <T extends Message> Collection<T> byNamePrefix(Table<T> table, String prefix) {
    return allShown(state.byNamePrefix(table, prefix));
  }

  @Override
  public <T extends Message> Collection<T> byIdPrefix(Table<T> table, String prefix) {
    return allShown(state.byIdPrefix(table, prefix));
  }
}
