package io.swarmd.simulation.network;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.EncryptionKey;
import io.swarmd.api.SessionMessage;
import java.util.List;
import java.util.function.Consumer;

/** Reports each new set of network keys in a session. Docker Engines use these keys, while swarmd's agent ignores them. */
final class SessionKeys implements StreamObserver<SessionMessage> {

  private final StreamObserver<SessionMessage> agent;
  private final Consumer<List<EncryptionKey>> received;
  private List<EncryptionKey> last = List.of();

  SessionKeys(StreamObserver<SessionMessage> agent, Consumer<List<EncryptionKey>> received) {
    this.agent = agent;
    this.received = received;
  }

  @Override
  public void onNext(SessionMessage message) {
    if (!last.containsAll(message.getNetworkBootstrapKeysList())) {
      last = message.getNetworkBootstrapKeysList();
      received.accept(last);
    }
    agent.onNext(message);
  }

  @Override
  public void onError(Throwable failure) {
    agent.onError(failure);
  }

  @Override
  public void onCompleted() {
    agent.onCompleted();
  }
}
