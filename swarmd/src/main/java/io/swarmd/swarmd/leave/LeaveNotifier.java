package io.swarmd.swarmd.leave;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.FarewellGrpc;
import io.swarmd.api.v1.FarewellGrpc.FarewellBlockingStub;
import io.swarmd.api.v1.RemoveOwnNodeRequest;
import io.swarmd.api.v1.ReportOwnNodeDownRequest;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.swarmd.failure.FailureMessage;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Informs the managers, one after the other, that this node leaves. Blocks for some seconds at most. */
public final class LeaveNotifier {

  private static final int CALL_SECONDS = 5;
  private static final int MOST_MANAGERS = 3;

  private final KnownManagers managers;
  private final Function<String, ManagedChannel> connect;

  /** @param connect opens a channel to a manager's address, with the node's certificate */
  public LeaveNotifier(KnownManagers managers, Function<String, ManagedChannel> connect) {
    this.managers = managers;
    this.connect = connect;
  }

  /** Has the node removed; returns the reason if that fails. */
  Optional<String> removeNode(String nodeId) {
    return callManagers(nodeId, managers -> managers.removeOwnNode(RemoveOwnNodeRequest.getDefaultInstance()));
  }

  /** Has the node listed as down if a manager is reachable; otherwise the managers detect it themselves. */
  void reportDown(String nodeId) {
    callManagers(nodeId, managers -> managers.reportOwnNodeDown(ReportOwnNodeDownRequest.getDefaultInstance()));
  }

  private Optional<String> callManagers(String nodeId, Consumer<FarewellBlockingStub> words) {
    Optional<String> failure = Optional.of("no manager is known");
    Set<String> asked = new HashSet<>(Set.of(nodeId));
    for (int count = 0; count < MOST_MANAGERS; count++) {
      Optional<KnownManager> next = another(asked);
      if (next.isEmpty()) {
        break;
      }
      asked.add(next.get().address());
      failure = ask(next.get().address(), words);
      if (failure.isEmpty()) {
        break;
      }
    }
    return failure;
  }

  /** @param asked the addresses to skip; the chosen one is added */
  Optional<ManagedChannel> connectToAnother(Set<String> asked) {
    return another(asked).map(KnownManager::address).filter(asked::add).map(connect);
  }

  private Optional<KnownManager> another(Set<String> asked) {
    try {
      return Optional.of(managers.select(asked));
    } catch (IdentityException nobodyElse) {
      return Optional.empty();
    }
  }

  private Optional<String> ask(String address, Consumer<FarewellBlockingStub> words) {
    ManagedChannel channel = connect.apply(address);
    try {
      words.accept(FarewellGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS));
      return Optional.empty();
    } catch (StatusRuntimeException failed) {
      return failure(failed, address);
    } finally {
      channel.shutdownNow();
    }
  }

  private static Optional<String> failure(StatusRuntimeException failed, String address) {
    Status.Code code = failed.getStatus().getCode();
    String text = FailureMessage.of(failed);
    if (code == Status.Code.NOT_FOUND
        || code == Status.Code.PERMISSION_DENIED && ReasonCode.NODE_REMOVED.matches(ReasonTrailer.read(failed), text)) {
      return Optional.empty();
    }
    return Optional.of(code == Status.Code.UNIMPLEMENTED
        ? "the manager at " + address + " keeps nodes that left until they are removed"
        : "the manager at " + address + " responded: " + text);
  }
}
