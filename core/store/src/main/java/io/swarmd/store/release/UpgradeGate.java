package io.swarmd.store.release;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.swarmd.api.Service;
import io.swarmd.model.release.Additions;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Keeps what the previous release lacks out of the store while the swarm is upgrading (docs/internals/store.md, "The swarm's
 * release"). Fields within other fields pass: older managers keep them unread, and upgraded nodes report them. Pure.
 */
public final class UpgradeGate {

  public static final UpgradeGate CURRENT = new UpgradeGate(Additions.CURRENT);

  private final Additions additions;
  private final Map<Descriptor, List<FieldDescriptor>> addedFields;

  UpgradeGate(Additions additions) {
    this.additions = additions;
    this.addedFields = Table.ALL.stream().flatMap(table -> table.defaultInstance().getDescriptorForType().getFields().stream())
        .filter(additions::has).collect(Collectors.groupingBy(FieldDescriptor::getContainingType));
  }

  /**
   * Checks one object of a transaction.
   *
   * @throws StoreException {@code UPGRADING}, with the managers to upgrade
   */
  public void check(StoreView view, Message written) {
    Optional<String> refusal = additionIn(written).flatMap(addition -> SwarmRelease.refusal(view, addition));
    if (refusal.isPresent()) {
      throw new StoreException(StoreException.Reason.UPGRADING, refusal.get());
    }
  }

  private Optional<String> additionIn(Message object) {
    for (FieldDescriptor field : addedFields.getOrDefault(object.getDescriptorForType(), List.of())) {
      if (field.isRepeated() ? object.getRepeatedFieldCount(field) > 0 : object.hasField(field)) {
        return Optional.of("field " + field.getName());
      }
    }
    return object instanceof Service service ? additions.labelIn(service.getSpec().getAnnotations()) : Optional.empty();
  }
}
