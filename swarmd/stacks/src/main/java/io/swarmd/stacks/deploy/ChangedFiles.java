package io.swarmd.stacks.deploy;

import com.google.protobuf.ByteString;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.ServiceSpec;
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
import io.swarmd.model.release.Release;
import io.swarmd.model.text.VisibleText;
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

  List<String> check(List<ServiceSpec> services) {
    Map<Home, FileUpdate> updates = new LinkedHashMap<>();
    for (ServiceSpec spec : services) {
      ContainerSpec container = spec.getTask().getContainer();
      container.getConfigsList().forEach(file -> add(spec, file.getFile().getName(), updates, view ->
          NamedObjects.current(view, Table.CONFIG, file.getConfigName()).map(config -> config.getSpec().getData())));
      container.getSecretsList().forEach(file -> add(spec, file.getFile().getName(), updates, view ->
          NamedObjects.current(view, Table.SECRET, file.getSecretName()).map(secret -> secret.getSpec().getData())));
    }
    return updates.entrySet().stream().flatMap(update -> refusal(update.getKey(), update.getValue()).stream()).toList();
  }

  private void add(ServiceSpec spec, String target, Map<Home, FileUpdate> updates,
      Function<StoreView, Optional<ByteString>> data) {
    Optional<Home> home = PackedFiles.filledMount(target, spec.getAnnotations(), spec.getTask())
        .flatMap(mount -> VolumeNames.mounted(mount, spec.getAnnotations(), 1)).flatMap(name -> Homes.named(name, before))
        .filter(found -> !found.isForgotten());
    if (home.isEmpty() || updates.containsKey(home.get())) {
      return;
    }
    Optional<ByteString> previous = data.apply(before);
    if (!previous.equals(data.apply(after))) {
      updates.put(home.get(), FileUpdate.newBuilder().setName(home.get().localName()).putAllFiles(digests(data.apply(after)))
          .putAllPrevious(digests(previous)).build());
    }
  }

  private static Map<String, String> digests(Optional<ByteString> data) {
    try {
      return data.map(PackedFiles::unpack).map(FileMerge::digests).orElse(Map.of());
    } catch (IllegalArgumentException malformed) {
      throw Refusal.invalidArgument("label " + PackedFiles.LABEL + ": " + malformed.getMessage());
    }
  }

  private Optional<String> refusal(Home home, FileUpdate update) {
    String where = home.contents() + " on " + home.nodeName();
    if (before.get(Table.NODE, home.nodeId()).filter(Release::isOutdated).isPresent()) {
      return Optional.of("changed files cannot be sent into " + where + ": upgrade swarmd there");
    }
    NodeVolumes response = nodes.query(List.of(home.nodeId()), LocalVolumesCall.newBuilder().addUpdates(update).build()).join()
        .getOrDefault(home.nodeId(), NodeVolumes.getDefaultInstance());
    if (!response.getError().isEmpty()) {
      return Optional.of("the changed files for " + where + " cannot be compared with its own: " + response.getError());
    }
    List<String> conflicts = response.getVolumesList().stream().flatMap(copy -> copy.getConflictsList().stream()).toList();
    if (conflicts.isEmpty()) {
      return Optional.empty();
    }
    String named = conflicts.stream().limit(MAX_NAMED).map(path -> PackedFiles.path(path).toString())
        .collect(Collectors.joining(", "))
        + (conflicts.size() > MAX_NAMED ? " and " + (conflicts.size() - MAX_NAMED) + " more" : "");
    return Optional.of(VisibleText.message(where + " has its own version of " + named + ", which this deploy would replace. To "
        + "keep that version, remove yours or copy it over yours. To use yours, copy it there yourself"));
  }
}
