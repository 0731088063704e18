package io.swarmd.backups.manifest;

import io.swarmd.api.Cluster;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.BackedUpImage;
import io.swarmd.api.v1.GoodBaseline;
import io.swarmd.api.v1.ImageStep;
import io.swarmd.api.v1.RevisionContent;
import io.swarmd.api.v1.RevisionService;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackManifest;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.backup.ImageBackupRecord;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.stack.RevisionContents;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.image.NeededImage;
import io.swarmd.store.stack.StoredStacks;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Describes a stack without the ids of its objects, so that equal stacks have equal manifests. For one manifest. */
public final class Manifests {

  private final StoreView view;
  private final StackManifest.Builder manifest = StackManifest.newBuilder();

  private Manifests(StoreView view) {
    this.view = view;
  }

  /** @param view unfiltered, as it has the data of secrets */
  public static StackManifest ofCurrent(String stack, StoreView view) {
    return new Manifests(view).of(stack, currentSpecs(stack, view));
  }

  /** The services keep the very secrets, configs and networks that they have. */
  public static StackManifest unchanged(String stack, StoreView view) {
    return StackManifest.newBuilder().addAllServices(currentSpecs(stack, view)).addAllBaselines(baselines(stack, view)).build();
  }

  public static StackManifest ofRevision(String stack, long number, StoreView view) {
    RevisionContent content = RevisionContents.read(view.get(Table.SECRET, StackRecord.contentId(stack, number)));
    if (content.getServicesCount() == 0) {
      throw Refusal.failedPrecondition("stack " + stack + " no longer keeps revision " + number);
    }
    return new Manifests(view).of(stack, content.getServicesList().stream().map(RevisionService::getSpec).toList())
        .toBuilder().clearBaselines().build();
  }

  private static List<ServiceSpec> currentSpecs(String stack, StoreView view) {
    return StoredStacks.services(view, stack).stream().map(Service::getSpec).toList();
  }

  private static List<GoodBaseline> baselines(String stack, StoreView view) {
    return StoredStacks.history(view, stack).map(StackHistory::getBaselinesList).orElse(List.of()).stream()
        .sorted(Comparator.comparing(GoodBaseline::getService)).toList();
  }

  public static boolean isSameVersion(StackManifest one, StackManifest other) {
    return version(one).equals(version(other));
  }

  /** What decides whether code and data fit together. Jobs, replicas and what nodes have observed do not. */
  static StackManifest version(StackManifest manifest) {
    return manifest.toBuilder().clearBaselines().clearImages().clearServices().addAllServices(manifest.getServicesList().stream()
        .filter(spec -> !ServiceMode.of(spec).job() || Schedule.isSet(spec.getAnnotations())).map(ServiceHistory::versionedPart)
        .toList()).build();
  }

  private StackManifest of(String stack, List<ServiceSpec> specs) {
    specs.stream().sorted(Comparator.comparing(spec -> spec.getAnnotations().getName())).forEach(this::add);
    String swarmId = view.all(Table.CLUSTER).stream().map(Cluster::getId).findFirst().orElse("");
    specs.stream().flatMap(spec -> NeededImage.all(spec, true))
        .map(image -> BackedUpImage.newBuilder().setHost(ImageBackupRecord.host(swarmId, image.reference()))
            .setImage(ImageStep.newBuilder().setReference(image.reference()).setName(image.name())).build())
        .distinct().forEach(manifest::addImages);
    return manifest.addAllBaselines(baselines(stack, view)).build();
  }

  private void add(ServiceSpec stored) {
    ServiceSpec.Builder spec = stored.toBuilder();
    Stream.concat(spec.getNetworksBuilderList().stream(), spec.getTaskBuilder().getNetworksBuilderList().stream())
        .forEach(attachment -> view.get(Table.NETWORK, attachment.getTarget()).ifPresent(network -> {
          attachment.setTarget(Table.NETWORK.objectName(network));
          manifest.putNetworks(attachment.getTarget(), network.getSpec());
        }));
    if (spec.getTask().hasContainer()) {
      ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
      container.getSecretsBuilderList().forEach(reference -> view.get(Table.SECRET, reference.getSecretId()).ifPresent(secret -> {
        reference.setSecretId(key(reference.getSecretName(), secret.getSpec(), manifest.getSecretsMap()));
        manifest.putSecrets(reference.getSecretId(), secret.getSpec());
      }));
      container.getConfigsBuilderList().forEach(reference -> view.get(Table.CONFIG, reference.getConfigId()).ifPresent(config -> {
        reference.setConfigId(key(reference.getConfigName(), config.getSpec(), manifest.getConfigsMap()));
        manifest.putConfigs(reference.getConfigId(), config.getSpec());
      }));
    }
    manifest.addServices(spec);
  }

  /** Its name, unless another service has another version of it. */
  private static <S> String key(String name, S spec, Map<String, S> known) {
    String key = name;
    while (known.containsKey(key) && !known.get(key).equals(spec)) {
      key += "'";
    }
    return key;
  }
}
