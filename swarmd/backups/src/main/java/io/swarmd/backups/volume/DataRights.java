package io.swarmd.backups.volume;

import io.swarmd.api.Annotations;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.access.Rights;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.service.Stack;
import io.swarmd.model.text.VisibleText;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.StoreView;
import io.swarmd.store.access.StoredPolicy;
import java.util.Optional;

/** Checks that a caller may use a volume or directory. Call it before any lookup, so that errors reveal no other team's. */
record DataRights(Optional<User> user, Rights rights) {

  private static final int MAX_NAME_LENGTH = 220;

  /** Call this in the context of the call. */
  static DataRights ofCaller(StoredPolicy policy, StoreView view) {
    return new DataRights(CallingUser.current(), policy.rightsOf(CallingUser.current(), view));
  }

  boolean isAdmin() {
    return rights.admin();
  }

  void requireOwn(VolumeBackupRequest request) {
    requireOwn("volume", request.getVolume());
    requireOwn("source_volume", RunRequests.source(request));
  }

  private void requireOwn(String field, String volume) {
    if (!VolumeNames.isValid(volume) || (!VolumeNames.isDirectory(volume) && volume.length() > MAX_NAME_LENGTH)) {
      throw Refusal.invalidArgument(field + ": '" + VisibleText.value(volume) + "' is not the name of a local volume"
          + (volume.contains("/") ? ": write a directory as STACK:PATH, as \"swarmctl backup ls\" does" : ""));
    }
    if (!rights.owns(VolumeNames.owner(volume))) {
      throw Refusal.denied(user.orElseThrow(), "use the backups of volume " + volume
          + ": it does not belong to any of their teams' stacks");
    }
  }

  /** For the calls that read or write files on a node. Members have only the paths that they could mount. */
  void requireFiles(VolumeBackupRequest request) {
    requireOwn(request);
    String volume = request.getVolume();
    if (!VolumeNames.isDirectory(volume)) {
      return;
    }
    String path = VolumeNames.source(volume);
    if (HostPaths.isSystem(path) || path.matches(".*/\\.\\.?(/.*)?")) {
      throw Refusal.invalidArgument("volume: " + VisibleText.value(path) + " is not a directory with an application's data");
    }
    if (!rights.mayMount(volume)) {
      throw Refusal.denied(user.orElseThrow(), "use the directory " + VisibleText.value(path) + ": it is not in allow.mounts");
    }
  }

  /** @param stack empty for the whole swarm */
  void requireStack(String stack) {
    if (!rights.admin() && (stack.isEmpty() || !rights.owns(Annotations.newBuilder().putLabels(Stack.LABEL, stack).build()))) {
      throw Refusal.denied(user.orElseThrow(), stack.isEmpty() ? "change the backups of the whole swarm: name a stack"
          : "use the backups of stack " + VisibleText.value(stack) + ": it does not belong to any of their teams");
    }
  }
}
