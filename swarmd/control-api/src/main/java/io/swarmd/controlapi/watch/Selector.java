package io.swarmd.controlapi.watch;

import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.Cluster;
import io.swarmd.api.Config;
import io.swarmd.api.Extension;
import io.swarmd.api.IndexEntry;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.SelectBy;
import io.swarmd.api.SelectByCustom;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.Volume;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Table;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Matches objects against the selectors of a watch (control sheet, 15, 10). Pure. */
final class Selector {

  private Selector() {}

  /** A selector with an empty value counts as missing. */
  static boolean isSet(SelectBy selector) {
    return switch (selector.getByCase()) {
      case ID -> !selector.getId().isEmpty();
      case ID_PREFIX -> !selector.getIdPrefix().isEmpty();
      case NAME -> !selector.getName().isEmpty();
      case NAME_PREFIX -> !selector.getNamePrefix().isEmpty();
      case SERVICE_ID -> !selector.getServiceId().isEmpty();
      case NODE_ID -> !selector.getNodeId().isEmpty();
      case REFERENCED_NETWORK_ID -> !selector.getReferencedNetworkId().isEmpty();
      case REFERENCED_SECRET_ID -> !selector.getReferencedSecretId().isEmpty();
      case REFERENCED_CONFIG_ID -> !selector.getReferencedConfigId().isEmpty();
      case KIND -> !selector.getKind().isEmpty();
      case BY_NOT_SET -> false;
      default -> true;
    };
  }

  /** Selectors that do not apply to this kind of object match everything. */
  static boolean passes(SelectBy selector, Change<?> change) {
    if (!isSet(selector)) {
      return true;
    }
    return switch (selector.getByCase()) {
      case ID -> change.id().equals(selector.getId());
      case ID_PREFIX -> change.id().startsWith(selector.getIdPrefix());
      case NAME -> named(change, name -> name.equals(selector.getName()));
      case NAME_PREFIX -> named(change, name -> name.startsWith(selector.getNamePrefix()));
      case CUSTOM -> custom(change.object(), selector.getCustom(), String::equals);
      case CUSTOM_PREFIX -> custom(change.object(), selector.getCustomPrefix(), String::startsWith);
      case SERVICE_ID -> task(change, task -> task.getServiceId().equals(selector.getServiceId()));
      case NODE_ID -> task(change, task -> task.getNodeId().equals(selector.getNodeId()));
      case SLOT -> task(change, task -> task.getServiceId().equals(selector.getSlot().getServiceId())
          && task.getSlot() == selector.getSlot().getSlot());
      case DESIRED_STATE -> task(change, task -> task.getDesiredState() == selector.getDesiredState());
      case ROLE -> node(change, node -> node.getRole() == selector.getRole());
      case MEMBERSHIP -> node(change, node -> node.getSpec().getMembership() == selector.getMembership());
      case REFERENCED_NETWORK_ID -> refers(change.object(), selector.getReferencedNetworkId(),
          Index.TASK_BY_NETWORK, Index.SERVICE_BY_NETWORK);
      case REFERENCED_SECRET_ID -> refers(change.object(), selector.getReferencedSecretId(),
          Index.TASK_BY_SECRET, Index.SERVICE_BY_SECRET);
      case REFERENCED_CONFIG_ID -> refers(change.object(), selector.getReferencedConfigId(),
          Index.TASK_BY_CONFIG, Index.SERVICE_BY_CONFIG);
      case KIND -> !(change.object() instanceof Resource resource) || resource.getKind().equals(selector.getKind());
      case BY_NOT_SET -> true;
    };
  }

  /** Compares the stored name; for tasks only the annotation, never the computed name. A node without a description has none. */
  private static boolean named(Change<?> change, Predicate<String> condition) {
    String name = change.object() instanceof Task task ? task.getAnnotations().getName() : objectName(change);
    boolean nameless = change.object() instanceof Node node && !node.hasDescription();
    return !nameless && condition.test(name);
  }

  private static <T extends Message> String objectName(Change<T> change) {
    return change.table().objectName(change.object());
  }

  private static boolean custom(Message object, SelectByCustom wanted, BiPredicate<String, String> matches) {
    return CustomIndices.of(object).stream().anyMatch((IndexEntry entry) ->
        entry.getKey().equals(wanted.getIndex()) && matches.test(entry.getVal(), wanted.getValue()));
  }

  private static boolean refers(Message object, String id, Index<Task> byTask, Index<Service> byService) {
    return switch (object) {
      case Task task -> byTask.keys().apply(task).contains(id);
      case Service service -> byService.keys().apply(service).contains(id);
      default -> true;
    };
  }

  private static boolean task(Change<?> change, Predicate<Task> condition) {
    return change.table() != Table.TASK || condition.test((Task) change.object());
  }

  private static boolean node(Change<?> change, Predicate<Node> condition) {
    return change.table() != Table.NODE || condition.test((Node) change.object());
  }

  /** The custom indices in an object's annotations. */
  private static final class CustomIndices {

    private CustomIndices() {}

    static List<IndexEntry> of(Message object) {
      return annotations(object).getIndicesList();
    }

    private static Annotations annotations(Message object) {
      return switch (object) {
        case Task task -> task.getAnnotations();
        case Node node -> node.getSpec().getAnnotations();
        case Service service -> service.getSpec().getAnnotations();
        case Network network -> network.getSpec().getAnnotations();
        case Cluster cluster -> cluster.getSpec().getAnnotations();
        case Secret secret -> secret.getSpec().getAnnotations();
        case Config config -> config.getSpec().getAnnotations();
        case Volume volume -> volume.getSpec().getAnnotations();
        case Resource resource -> resource.getAnnotations();
        case Extension extension -> extension.getAnnotations();
        default -> Annotations.getDefaultInstance();
      };
    }
  }
}
