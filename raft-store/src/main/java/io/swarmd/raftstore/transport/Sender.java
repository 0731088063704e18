package io.swarmd.raftstore.transport;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.swarmd.identity.Caller;
import java.time.Duration;
import java.util.Optional;

/**
 * The sender of a call according to its headers: the peer and its current address. Trusted only when the caller's certificate has
 * the same node id.
 *
 * @param lease the peer's lease as a leader
 * @param acknowledged the last index that the peer, as a leader, knows the receiver to have had; -1 if it names none
 */
record Sender(PeerId peer, String address, Lease lease, long acknowledged) {
  static final Metadata.Key<String> ACKNOWLEDGED =
      Metadata.Key.of("swarmd-raft-acknowledged-index", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> PEER = Metadata.Key.of("swarmd-raft-peer", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> LEASE =
      Metadata.Key.of("swarmd-raft-lease-millis", Metadata.ASCII_STRING_MARSHALLER);
  static final Context.Key<Sender> KEY = Context.key("raft-peer");

  private static Sender parse(Metadata headers) {
    String text = Optional.ofNullable(headers.get(PEER)).orElse("");
    int at = text.indexOf('@');
    if (at < 0) {
      throw new IllegalArgumentException("not a Raft peer: " + text);
    }
    String leaseMillis = headers.get(LEASE);
    if (leaseMillis == null) {
      throw new IllegalArgumentException("Raft peer " + text + " names no lease");
    }
    return new Sender(PeerId.parse(text.substring(0, at)), text.substring(at + 1),
        new Lease(Duration.ofMillis(Long.parseLong(leaseMillis))),
        Optional.ofNullable(headers.get(ACKNOWLEDGED)).map(Long::parseLong).orElse(-1L));
  }

  Metadata headers() {
    Metadata headers = new Metadata();
    headers.put(PEER, peer + "@" + address);
    headers.put(LEASE, Long.toString(lease.duration().toMillis()));
    return headers;
  }

  /** Refuses calls whose sender does not match the certificate, and passes the sender to the method. */
  static final class Check implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      Status refusal;
      try {
        Sender sender = parse(headers);
        if (sender.peer().nodeId().equals(Caller.current().nodeId())) {
          return Contexts.interceptCall(Context.current().withValue(KEY, sender), call, headers, next);
        }
        refusal = Status.PERMISSION_DENIED.withDescription(
            "raft peer " + sender.peer() + " does not belong to node " + Caller.current().nodeId());
      } catch (IllegalArgumentException unreadable) {
        refusal = Status.INVALID_ARGUMENT.withDescription(unreadable.getMessage());
      }
      call.close(refusal, new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }
}
