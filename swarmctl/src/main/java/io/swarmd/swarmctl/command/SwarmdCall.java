package io.swarmd.swarmctl.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import java.util.function.Supplier;

/** A call that is not SwarmKit's, in a command that also works at a Docker manager's socket (docs/docker/engines.md). */
public final class SwarmdCall {

  private SwarmdCall() {}

  /** Empty if the manager is Docker's. */
  public static <T> Optional<T> unlessDocker(Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (StatusRuntimeException failed) {
      if (failed.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw failed;
      }
      return Optional.empty();
    }
  }
}
