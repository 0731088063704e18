package io.swarmd.store.stack;

import io.swarmd.api.Annotations;
import io.swarmd.api.Service;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.service.Stack;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.store.Index;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What other parts of a manager need to know about the deploys of stacks. Pure. */
public final class StoredStacks {

  private StoredStacks() {}

  /** Sorted by name. One-off commands are not part of a revision. */
  public static List<Service> services(StoreView view, String stack) {
    return view.find(Index.SERVICE_BY_STACK, stack).stream().filter(service -> !OneOff.is(service.getSpec()))
        .sorted(Comparator.comparing(Table.SERVICE::objectName)).toList();
  }

  public static Optional<StackHistory> history(StoreView view, String stack) {
    return view.get(Table.RESOURCE, StackRecord.id(stack)).flatMap(StackRecord::of);
  }

  public static Stream<StackHistory> all(StoreView view) {
    return view.find(Index.RESOURCE_BY_KIND, Index.kindKey(StackRecord.KIND)).stream()
        .flatMap(resource -> StackRecord.of(resource).stream());
  }

  /** The service's step in a deploy that managers are applying. */
  public static Optional<DeployStep> step(StoreView view, Service service) {
    Annotations labels = service.getSpec().getAnnotations();
    return history(view, Stack.of(labels)).flatMap(StackRecord::active)
        .filter(revision -> revision.getState() == StackRevision.State.APPLYING)
        .flatMap(revision -> StackRecord.step(revision, labels.getName()));
  }

  /** A stack ends with its last service, and so does its deploy. */
  public static void deleteIfEmpty(Transaction tx, String stack) {
    if (tx.get(Table.RESOURCE, StackRecord.id(stack)).isPresent() && services(tx, stack).isEmpty()) {
      history(tx, stack).ifPresent(history -> history.getRevisionsList()
          .forEach(revision -> Records.delete(tx, Table.SECRET, StackRecord.contentId(stack, revision.getNumber()))));
      tx.delete(Table.RESOURCE, StackRecord.id(stack));
    }
  }
}
