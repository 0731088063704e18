package io.swarmd.stacks.deploy;

import com.google.protobuf.ByteString;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.FileUpdate;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.controlapi.named.NamedObjects;
import io.swarmd.model.data.FileMerge;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.files.PackedFiles;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.release.Release;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.text.VisibleText;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Refuses a deploy whose files for a writable directory have also changed on its node (docs/reference/compose-files/deploys.md,
 * 10). Blocks while it asks the nodes.
 *
 * @param after has the secrets and configs of the deploy
 */
record ChangedFiles(VolumeNodes nodes, StoreView before, StoreView after) {

  private static final int MAX_NAMED = 5;

  /** One node's copy of a directory. */
  private record Copy(String name, String nodeId) {}

  List<String> check(List<ServiceSpec> services) {
    Map<Copy, FileUpdate> updates = new LinkedHashMap<>();
    for (ServiceSpec spec : services) {
      ContainerSpec container = spec.getTask().getContainer();
      container.getConfigsList().forEach(file -> add(spec, file.getFile().getName(), updates, view ->
          NamedObjects.current(view, Table.CONFIG, file.getConfigName()).map(config -> config.getSpec().getData())));
      container.getSecretsList().forEach(file -> add(spec, file.getFile().getName(), updates, view ->
          NamedObjects.current(view, Table.SECRET, file.getSecretName()).map(secret -> secret.getSpec().getData())));
    }
    return updates.entrySet().stream().flatMap(update -> refusal(update.getKey(), update.getValue()).stream()).toList();
  }

  private void add(ServiceSpec spec, String target, Map<Copy, FileUpdate> updates,
      Function<StoreView, Optional<ByteString>> data) {
    Optional<Mount> mount = PackedFiles.filledMount(target, spec.getAnnotations(), spec.getTask());
    if (mount.isEmpty() || data.apply(before).equals(data.apply(after))) {
      return;
    }
    FileUpdate update = FileUpdate.newBuilder().putAllFiles(digests(data.apply(after)))
        .putAllPrevious(digests(data.apply(before))).build();
    copies(spec, mount.get()).forEach(copy -> updates.putIfAbsent(copy, update.toBuilder().setName(copy.name()).build()));
  }

  /** Without a home, each node that runs a task has its own. */
  private List<Copy> copies(ServiceSpec spec, Mount mount) {
    Optional<String> name = VolumeNames.mounted(mount, spec.getAnnotations(), 1);
    if (name.isEmpty()) {
      return List.of();
    }
    Optional<Home> home = Homes.named(name.get(), before).filter(found -> !found.isForgotten());
    if (home.isPresent() && VolumeNames.followsHome(mount, spec)) {
      return List.of(new Copy(name.get(), home.get().nodeId()));
    }
    return before.byName(Table.SERVICE, spec.getAnnotations().getName()).stream()
        .flatMap(service -> before.find(Index.TASK_BY_SERVICE, service.getId()).stream())
        .filter(task -> TaskStates.onAgent(task) && TaskStates.wanted(task) && Homes.mountedBy(task).contains(name.get()))
        .map(Task::getNodeId).distinct().sorted().map(nodeId -> new Copy(name.get(), nodeId)).toList();
  }

  private static Map<String, String> digests(Optional<ByteString> data) {
    try {
      return data.map(PackedFiles::unpack).map(FileMerge::digests).orElse(Map.of());
    } catch (IllegalArgumentException malformed) {
      throw Refusal.invalidArgument("label " + PackedFiles.LABEL + ": " + malformed.getMessage());
    }
  }

  private Optional<String> refusal(Copy copy, FileUpdate update) {
    String where = VolumeNames.describe(copy.name()) + " on " + NodeName.of(before.get(Table.NODE, copy.nodeId()), copy.nodeId());
    if (before.get(Table.NODE, copy.nodeId()).filter(Release::isOutdated).isPresent()) {
      return Optional.of("changed files cannot be sent into " + where + ": upgrade swarmd there");
    }
    NodeVolumes response = nodes.query(List.of(copy.nodeId()), LocalVolumesCall.newBuilder().addUpdates(update).build()).join()
        .getOrDefault(copy.nodeId(), NodeVolumes.getDefaultInstance());
    if (!response.getError().isEmpty()) {
      return Optional.of("the changed files for " + where + " cannot be compared with its own: " + response.getError());
    }
    List<String> conflicts = response.getVolumesList().stream().flatMap(found -> found.getConflictsList().stream()).toList();
    if (conflicts.isEmpty()) {
      return Optional.empty();
    }
    String named = conflicts.stream().limit(MAX_NAMED).map(ChangedFiles::display).collect(Collectors.joining(", "))
        + (conflicts.size() > MAX_NAMED ? " and " + (conflicts.size() - MAX_NAMED) + " more" : "");
    return Optional.of(VisibleText.message(where + " has its own version of " + named + ", which this deploy would replace. To "
        + "keep that version, remove yours or copy it over yours. To use yours, copy it there yourself"));
  }

  private static String display(String path) {
    return path.equals(FileMerge.ITSELF) ? "the file" : PackedFiles.path(path).toString();
  }
}
