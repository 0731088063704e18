package io.swarmd.stacks.revision;

import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.RevisionContent;
import io.swarmd.api.v1.RevisionService;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.service.Stack;
import io.swarmd.model.stack.RevisionContents;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.stack.StoredStacks;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads one stack from the unfiltered store. */
public record StackView(StoreView store, String name) {

  /** @throws UnreadableRecordException instead of starting another history */
  public StackHistory history() {
    return InternalResources.read(record(), StackHistory.newBuilder().setStack(name).build());
  }

  Optional<Resource> record() {
    return store.get(Table.RESOURCE, StackRecord.id(name));
  }

  public Optional<StackRevision> newest() {
    return history().getRevisionsList().reversed().stream().findFirst();
  }

  /** Empty content for a revision that is not kept. */
  public RevisionContent content(long revision) {
    return RevisionContents.read(store.get(Table.SECRET, StackRecord.contentId(name, revision)));
  }

  public Map<String, ServiceSpec> specs(long revision) {
    return byName(content(revision).getServicesList().stream().map(RevisionService::getSpec));
  }

  public Map<String, ServiceSpec> currentSpecs() {
    return byName(services().stream().map(Service::getSpec));
  }

  private static Map<String, ServiceSpec> byName(Stream<ServiceSpec> specs) {
    return specs.collect(Collectors.toMap(Specs::name, spec -> spec, (first, _) -> first, LinkedHashMap::new));
  }

  public List<Service> services() {
    return StoredStacks.services(store, name);
  }

  public Optional<Service> service(String serviceName) {
    return store.byName(Table.SERVICE, serviceName).stream()
        .filter(service -> Stack.of(service.getSpec().getAnnotations()).equals(name)).findFirst();
  }

  /** The names of the secrets and configs that these revisions refer to, in any version. */
  public List<String> fileNames(StackHistory history) {
    return StackRecord.files(history).stream().flatMap(id -> store.get(Table.SECRET, id).map(Table.SECRET::objectName)
        .or(() -> store.get(Table.CONFIG, id).map(Table.CONFIG::objectName)).stream()).distinct().toList();
  }
}
