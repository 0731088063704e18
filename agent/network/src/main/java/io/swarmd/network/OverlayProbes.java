package io.swarmd.network;

import io.swarmd.network.kernel.EchoSocket;
import io.swarmd.network.kernel.EchoSocket.Reply;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.liveness.ProbeTransport;
import io.swarmd.network.liveness.ProbeTransport.Destination;
import io.swarmd.network.overlay.LocalOverlay;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends probes on the VXLAN interfaces of this node's networks, where the packets of tasks leave too. Not thread-safe. */
final class OverlayProbes implements ProbeTransport {

  private static final Logger log = LoggerFactory.getLogger(OverlayProbes.class);

  /** A socket is closed after this many reads without a probe in between, so that it does not keep a removed network alive. */
  private static final int MAX_IDLE_READS = 50;

  private record Exit(LocalOverlay overlay, String link) {}

  private final Overlays overlays;

  /** Empty if it could not be opened; that is tried again when the entry has expired. */
  private final Map<Exit, Optional<EchoSocket>> sockets = new HashMap<>();
  private final Map<Exit, Integer> idleReads = new HashMap<>();
  private String lastFailure = "";

  OverlayProbes(Overlays overlays) {
    this.overlays = overlays;
  }

  @Override
  public boolean send(Destination destination, boolean large, long number) {
    Optional<Exit> exit = overlays.get(destination.networkId()).flatMap(overlay ->
        overlay.linkTo(destination.nodeId(), destination.to().address()).map(link -> new Exit(overlay, link)));
    Optional<EchoSocket> socket = exit.flatMap(known -> sockets.computeIfAbsent(known, this::open));
    if (socket.isEmpty()) {
      return false;
    }
    listenOnAllLinks(exit.orElseThrow().overlay());
    try {
      int bytes = large ? exit.orElseThrow().overlay().mtu() : EchoSocket.MIN_BYTES;
      return socket.get().send(destination.from(), destination.to(), bytes, number);
    } catch (KernelException failure) {
      // The interface may have been replaced.
      log.debug("closing a probe socket: {}", failure.getMessage());
      socket.get().close();
      sockets.put(exit.orElseThrow(), Optional.empty());
      return false;
    }
  }

  /** Two nodes do not switch to their tunnel at the same moment, so a reply may arrive on another interface. */
  private void listenOnAllLinks(LocalOverlay overlay) {
    for (String link : overlay.vxlanLinks()) {
      Exit exit = new Exit(overlay, link);
      if (sockets.computeIfAbsent(exit, this::open).isPresent()) {
        idleReads.remove(exit);
      }
    }
  }

  private Optional<EchoSocket> open(Exit exit) {
    try {
      return Optional.of(exit.overlay().namespace().echoSocket(exit.link()));
    } catch (KernelException failure) {
      if (!lastFailure.equals(failure.getMessage())) {
        lastFailure = failure.getMessage();
        log.warn("this node cannot probe other nodes: {}", lastFailure);
      }
      return Optional.empty();
    }
  }

  @Override
  public List<Reply> receive() {
    List<Reply> replies = new ArrayList<>();
    for (Exit exit : List.copyOf(sockets.keySet())) {
      sockets.get(exit).ifPresent(socket -> replies.addAll(socket.receive()));
      if (idleReads.merge(exit, 1, Integer::sum) > MAX_IDLE_READS) {
        close(exit);
      }
    }
    return replies;
  }

  private void close(Exit exit) {
    idleReads.remove(exit);
    sockets.remove(exit).ifPresent(EchoSocket::close);
  }

  @Override
  public void release() {
    List.copyOf(sockets.keySet()).forEach(this::close);
  }
}
