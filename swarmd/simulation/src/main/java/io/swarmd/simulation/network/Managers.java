package io.swarmd.simulation.network;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Certificate;
import io.swarmd.api.IssueNodeCertificateResponse;
import io.swarmd.api.UpdateTaskStatusRequest;
import io.swarmd.dispatcher.Dispatcher;
import io.swarmd.dispatcher.network.NetworkFeed;
import io.swarmd.dispatcher.usage.UsageTracker;
import java.util.List;
import java.util.Optional;

/** The managers as seen from the network. Each is identified by its machine's name. */
public interface Managers {

  /** The names of all managers. */
  List<String> places();

  /** The dispatcher of a manager; empty if the manager does not run or does not consider itself the leader. */
  Optional<Dispatcher> dispatcher(String place);

  /** The network feed of a manager, which need not be the leader; empty if it does not run. */
  Optional<NetworkFeed> networks(String place);

  /** A manager's usage tracker; empty if it is not running. */
  default Optional<UsageTracker> usage(String place) {
    return Optional.empty();
  }

  /** Requests a new certificate for a node from the certificate authority on the leader. */
  void requestCertificate(
      String place, String nodeId, ByteString request, StreamObserver<IssueNodeCertificateResponse> answer);

  /** The node's certificate in the store of a manager. */
  Certificate certificate(String place, String nodeId);

  /** Whether the manager accepts the node's current certificate. */
  boolean admits(String place, String nodeId);

  /** Called when the manager has acknowledged a report of a node. */
  void acknowledged(String place, UpdateTaskStatusRequest report);
}
