package io.swarmd.gossip.member;

import io.swarmd.gossip.wire.Address;
import io.swarmd.gossip.wire.Message;
import java.util.concurrent.CompletableFuture;

/** Sends encrypted messages to other members. No method blocks, and futures complete on the member's event loop. */
public interface Transport {

  /** Sends a datagram by UDP, without confirmation. */
  void send(Address to, byte[] datagram);

  /** Sends a request over a new TCP connection. Completes with the response, or fails. */
  CompletableFuture<Message> request(Address to, Message query);

  /** Opens a TCP connection and sends the message. Completes when it is sent, or fails. */
  CompletableFuture<Void> sendByTcp(Address to, Message message);
}
