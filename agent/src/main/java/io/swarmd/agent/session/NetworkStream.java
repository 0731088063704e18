package io.swarmd.agent.session;

import io.grpc.stub.StreamObserver;
import io.swarmd.agent.dispatch.DispatcherClient;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.api.v1.WatchNetworksRequest;
import io.swarmd.loop.EventLoop;
import java.util.function.Consumer;

/**
 * Receives network updates from the managers. The last known state remains valid until a manager has sent a complete new one,
 * which is never older. An update in several parts is passed on as one. Runs on the session's loop.
 */
final class NetworkStream {

  private final Consumer<NetworksMessage> updates;
  private final ReopeningStream<NetworksMessage> stream;
  private NetworksMessage.Builder parts = NetworksMessage.newBuilder();
  private long version;

  /**
   * @param updates receives the complete state first, then changes; each update with all its parts
   * @param unsupported called when a manager does not send network updates and none ever did
   */
  NetworkStream(EventLoop loop, Consumer<NetworksMessage> updates, Runnable unsupported) {
    this.updates = updates;
    this.stream = new ReopeningStream<>(loop, this::watch, this::received, () -> {
      if (version == 0) {
        unsupported.run();
      }
    });
  }

  void open(DispatcherClient client) {
    stream.open(client);
  }

  private void watch(DispatcherClient client, StreamObserver<NetworksMessage> messages) {
    parts = NetworksMessage.newBuilder();
    client.watchNetworks(WatchNetworksRequest.newBuilder().setKnownVersion(version).setKnowsPortRanges(true).build(), messages);
  }

  private void received(NetworksMessage message) {
    if (message.getComplete()) {
      parts = NetworksMessage.newBuilder();
    }
    parts.mergeFrom(message);
    if (!message.getMore()) {
      NetworksMessage whole = parts.clearMore().build();
      parts = NetworksMessage.newBuilder();
      version = whole.getVersion();
      updates.accept(whole);
    }
  }

  /** Closes the stream; later messages are ignored. */
  void close() {
    stream.close();
  }
}
