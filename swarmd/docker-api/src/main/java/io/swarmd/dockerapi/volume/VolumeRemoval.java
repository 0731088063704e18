package io.swarmd.dockerapi.volume;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.model.data.VolumeNames;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Removes a volume together with its home, if that is this manager. The next deploy then starts with a new volume, instead of
 * waiting for the removed one. Its route must precede those of {@link Volumes}.
 *
 * @param kept matches the volumes that this node knows to hold data of the swarm
 */
public record VolumeRemoval(Managers managers, LocalEngine engine, Predicate<String> kept) {

  private static final Reply REMOVED = new Reply.Empty(204);

  public void routes(Routes routes) {
    routes.delete("/volumes/{name*}", this::remove);
  }

  private Reply remove(Call call) {
    String name = call.variable("name");
    Optional<LocalVolume> volume = atHomeHere(name);
    if (volume.isEmpty()) {
      return new Volumes(managers, engine).remove(call);
    }
    List<String> users = volume.get().getUsersList().stream().map(user -> "service " + user.getServiceName()).toList();
    if (!users.isEmpty()) {
      throw new Failure(409, "remove " + name + ": volume is in use - " + users);
    }
    Reply reply = engine.askForWork("DELETE", call.target(), Optional.empty())
        .orElseThrow(() -> new Failure(503, engine.absence()));
    if (!reply.equals(REMOVED) && !Volumes.isMissing(reply)) {
      return reply;
    }
    // Also if the volume was missing, so that repeating the command completes a removal that failed here.
    managers.volumeHomes().setHome(SetHomeRequest.newBuilder().setName(name).build());
    return REMOVED;
  }

  private Optional<LocalVolume> atHomeHere(String name) {
    if (!VolumeNames.isValid(name) || VolumeNames.isDirectory(name)) {
      return Optional.empty();
    }
    try {
      ListLocalVolumesResponse response = managers.localVolumes()
          .listLocalVolumes(ListLocalVolumesRequest.newBuilder().addNames(name).setStoredOnly(true).build());
      return response.getVolumesList().stream()
          .filter(volume -> !volume.getNodeId().isEmpty() && volume.getNodeId().equals(response.getNodeId())).findFirst();
    } catch (Failure noManager) {
      return Optional.empty();
    } catch (StatusRuntimeException noLeader) {
      if (kept.test(name)) {
        throw noLeader;
      }
      return Optional.empty();
    }
  }
}
