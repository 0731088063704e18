package io.swarmd.swarmd.audit;

import static io.swarmd.proto.AuditReporter.truncate;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import io.swarmd.api.Cluster;
import io.swarmd.api.Config;
import io.swarmd.api.Extension;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.v1.AuditEvent;
import io.swarmd.api.v1.LoginGrpc;
import io.swarmd.api.v1.User;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.RenewedLogins;
import io.swarmd.model.history.SpecDifference;
import io.swarmd.model.service.Stack;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Table;
import io.swarmd.store.access.AuditNote;
import io.swarmd.store.release.SwarmRelease;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Builds audit entries from a committed transaction alone, so that all managers get the same (docs/reference/teams/audit.md,
 * 8.2). Pure.
 */
final class Entries {

  /** Further changed fields of an object are only counted. */
  static final int MAX_FIELDS = 200;
  /** This call writes only to create the user CA, which is not the caller's action. */
  private static final String FIRST_LOGIN = LoginGrpc.getIssueUserCertificateMethod().getBareMethodName();

  private Entries() {}

  /** Whether the transaction yields entries. Must be cheap: the log thread calls it for each one. */
  static boolean isAudited(ChangeSet transaction) {
    return AuditNote.isNoteChange(transaction.changes().getLast())
        || AuditNote.isOn(transaction.after()) && transaction.changes().stream().anyMatch(Entries::isOfInterest);
  }

  /** Selects among the managers' automatic changes: node joins, and changes to user settings, such as a rollback. */
  private static boolean isOfInterest(Change<?> change) {
    if (!(change instanceof Change.Updated<?> updated)) {
      return change instanceof Change.Created<?> && change.table() == Table.NODE;
    }
    return switch (updated.object()) {
      case Service service -> !service.getSpec().equals(((Service) updated.old()).getSpec());
      case Node node -> !node.getSpec().equals(((Node) updated.old()).getSpec());
      case Cluster cluster -> !cluster.getSpec().equals(((Cluster) updated.old()).getSpec());
      default -> false;
    };
  }

  static List<Line> of(ChangeSet transaction) {
    Optional<AuditNote> found = AuditNote.of(transaction);
    if (found.isEmpty()) {
      return transaction.changes().stream().filter(Entries::isOfInterest).map(change -> automaticChange(change, transaction))
          .toList();
    }
    AuditNote note = found.get();
    if (note.event().getAction() != AuditEvent.Action.CHANGE) {
      return List.of(event(note, transaction.version()));
    }
    List<Change<?>> all = transaction.changes().stream()
        .filter(change -> !AuditNote.isNoteChange(change) && !RenewedLogins.is(change.object())).toList();
    Optional<Line> ofBackups = BackupEntries.describe(withAuthor(note, transaction.version()), all, transaction.after());
    if (ofBackups.isPresent()) {
      return List.of(ofBackups.get());
    }
    List<Change<?>> main = all.stream().filter(change -> !isBookkeeping(change)).toList();
    return (main.isEmpty() ? all : main).stream()
        .map(change -> describe(withAuthor(note, transaction.version()), change, transaction)).toList();
  }

  /** Whether this is a side effect of the user's change, such as a service's history. */
  private static <T extends Message> boolean isBookkeeping(Change<T> change) {
    return switch (change.object()) {
      case Resource resource -> resource.getKind().startsWith("swarmd.") && !resource.getId().equals(Policy.ID);
      case Extension extension -> extension.getAnnotations().getName().startsWith("swarmd.")
          || extension.getId().equals(SwarmRelease.ID);
      default -> change.table().isFormer(change.object());
    };
  }

  private static <T extends Message> Line automaticChange(Change<T> change, ChangeSet transaction) {
    Line line = Line.begin(WireTime.instant(change.table().meta(change.object()).getUpdatedAt()), transaction.version());
    return describe(line.with("user", "swarmd").with("by", "manager"), change, transaction);
  }

  private static Line withAuthor(AuditNote note, long version) {
    AuditEvent event = note.event();
    User user = event.getUser();
    Line line = Line.begin(note.at(), version);
    if (event.getAction() == AuditEvent.Action.CHANGE && event.getCall().equals(FIRST_LOGIN)) {
      line.with("user", "swarmd").with("by", "manager");
    } else if (event.hasUser()) {
      line.with("user", user.getName()).with("by", displayName(user.getWay())).with("from", user.getAddress());
    } else if (event.getCount() == 0) {
      line.with("user", "root").with("by", "control-socket");
    }
    return line.with("manager", event.getNodeId()).with("call", event.getCall());
  }

  private static Line event(AuditNote note, long version) {
    AuditEvent event = note.event();
    Line line = withAuthor(note, version).with("action", displayName(event.getAction())).with("kind", event.getKind())
        .with("name", event.getName()).with("stack", event.getStack()).with("detail", event.getDetail());
    if (event.getCount() != 0) {
      line.fields().put("count", event.getCount());
    }
    return line;
  }

  private static String displayName(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static <T extends Message> Line describe(Line line, Change<T> change, ChangeSet transaction) {
    Table<T> table = change.table();
    T object = change.object();
    Optional<? extends Message> before = change instanceof Change.Updated<T> updated ? Optional.of(updated.old())
        : replaced(change, transaction);
    boolean removed = change instanceof Change.Deleted<T>;
    line.with("action", removed ? "remove" : before.isPresent() ? "update" : "create");
    if (table == Table.RESOURCE && change.id().equals(Policy.ID)) {
      line.with("kind", "policy");
    } else {
      line.with("kind", table.name()).with("name", truncate(table.objectName(object))).with("id", change.id())
          .with("stack", truncate(Stack.of(Differences.annotations(object))));
    }
    if (!removed) {
      addChanges(line, Differences.between(before.isPresent() ? before.get() : table.defaultInstance(), object,
          transaction.after()).stream().filter(field -> before.isPresent() || !field.field().equals("name")).toList());
    }
    if (before.isPresent() && line.get("call").startsWith("Update") && hasSameSpec(before.get(), object)) {
      line.with("detail", "no change of the spec");
    }
    return line;
  }

  private static boolean hasSameSpec(Message before, Message after) {
    return switch (after) {
      case Service service -> service.getSpec().equals(((Service) before).getSpec());
      case Secret secret -> secret.getSpec().equals(((Secret) before).getSpec());
      case Config config -> config.getSpec().equals(((Config) before).getSpec());
      default -> false;
    };
  }

  /** New data for a secret or config is stored as a new object, which takes the name of the old one. */
  private static <T extends Message> Optional<T> replaced(Change<T> change, ChangeSet transaction) {
    Table<T> table = change.table();
    if (table != Table.SECRET && table != Table.CONFIG) {
      return Optional.empty();
    }
    @SuppressWarnings("unchecked")
    Optional<T> former = transaction.changes().stream().filter(other -> other.table() == table).map(other -> (T) other.object())
        .filter(other -> table.isFormer(other) && table.objectName(other).equals(table.objectName(change.object())))
        .reduce((older, newer) -> newer);
    return former;
  }

  /** Fields with values come first, so that many labels cannot push the image out of the line. */
  private static void addChanges(Line line, List<SpecDifference> differences) {
    if (differences.isEmpty()) {
      return;
    }
    ObjectNode changed = line.fields().putObject("changed");
    differences.stream().sorted(Comparator.comparing(field -> !field.open())).limit(MAX_FIELDS).forEach(field -> {
      if (field.open()) {
        changed.putArray(truncate(field.field())).add(truncate(field.before())).add(truncate(field.after()));
      } else {
        changed.put(truncate(field.field()), field.before().isEmpty() ? "added" : field.after().isEmpty() ? "removed"
            : "changed");
      }
    });
    if (differences.size() > changed.size()) {
      line.fields().put("more", differences.size() - changed.size());
    }
  }
}
