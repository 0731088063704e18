package io.swarmd.swarmctl.lookup;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.GetResourceRequest;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.swarmctl.command.Invocation;
import java.util.List;
import java.util.Optional;

/** Reads the resources in which managers keep their records. */
public final class Resources {

  private Resources() {}

  /** All versions that managers keep, oldest first. */
  public static List<ServiceVersion> versions(Invocation in, Service service) {
    return ServiceHistory.of(service, find(in, service.getId()));
  }

  /** Empty if managers have stored nothing yet. */
  public static Optional<Resource> find(Invocation in, String id) {
    try {
      return Optional.of(in.control().getResource(GetResourceRequest.newBuilder().setResourceId(id).build()).getResource());
    } catch (StatusRuntimeException refused) {
      if (refused.getStatus().getCode() == Status.Code.NOT_FOUND) {
        return Optional.empty();
      }
      throw refused;
    }
  }
}
