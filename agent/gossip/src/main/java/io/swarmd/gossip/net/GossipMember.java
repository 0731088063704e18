package io.swarmd.gossip.net;

import io.swarmd.gossip.AnnouncedNetwork;
import io.swarmd.gossip.Gossip;
import io.swarmd.gossip.GossipKeys;
import io.swarmd.gossip.GossipListener;
import io.swarmd.gossip.GossipSettings;
import io.swarmd.gossip.networkdb.Names;
import io.swarmd.gossip.networkdb.NetworkDb;
import io.swarmd.gossip.wire.Address;
import io.swarmd.gossip.wire.Keyring;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.address.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Assembles a gossip member and owns its event loop. */
public final class GossipMember implements Gossip {

  private static final Duration LEAVE_DELAY = Duration.ofMillis(500);
  /** The limit avoids a deadlock if the caller shares a thread with what it waits for. */
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(2);

  private final SecureRandom nonces = new SecureRandom();
  private final EventLoop loop;
  private final Sockets sockets;
  private final NetworkDb member;
  private final CountDownLatch closed = new CountDownLatch(1);
  /** These fields belong to the event loop. */
  private boolean started;
  private Set<Address> wantedEngines = Set.of();
  private Map<String, AnnouncedNetwork> wantedNetworks = Map.of();

  private GossipMember(GossipSettings settings, Environment environment, GossipListener listener) throws IOException {
    this.loop = environment.newLoop("gossip");
    UnknownSenders unknownSenders = new UnknownSenders(environment::monotonicNanos, from ->
        loop.execute(() -> listener.unreadable(from)));
    this.sockets = new Sockets(settings, loop, environment::monotonicNanos, Keyring.of(new GossipKeys(List.of()), nonces),
        unknownSenders);
    this.member = new NetworkDb(environment, loop, Names.generate(environment.random()),
        new Address(settings.advertised(), settings.port()), sockets, listener);
  }

  /**
   * Starts to listen. Everything else starts with the first keys.
   *
   * @throws IOException if the port is in use; the message names it
   */
  public static Gossip start(GossipSettings settings, Environment environment, GossipListener listener) throws IOException {
    GossipMember started = new GossipMember(settings, environment, listener);
    started.sockets.serve(started.member.membership());
    return started;
  }

  @Override
  public void keys(GossipKeys keys) {
    Keyring keyring = Keyring.of(keys, nonces);
    loop.execute(() -> {
      if (!keyring.isEmpty()) {
        sockets.keys(keyring);
        if (!started) {
          started = true;
          member.start();
          member.membership().join(wantedEngines);
          member.announce(wantedNetworks);
        }
      }
    });
  }

  @Override
  public void engines(Set<IpAddress> addresses) {
    Set<Address> all = addresses.stream().map(address -> new Address(address, GossipSettings.DOCKER_PORT))
        .collect(Collectors.toSet());
    loop.execute(() -> {
      wantedEngines = all;
      if (started) {
        member.membership().join(all);
      }
    });
  }

  @Override
  public void announce(Map<String, AnnouncedNetwork> networks) {
    Map<String, AnnouncedNetwork> all = Map.copyOf(networks);
    loop.execute(() -> {
      wantedNetworks = all;
      if (started) {
        member.announce(all);
      }
    });
  }

  @Override
  public void close() {
    loop.execute(() -> {
      if (started) {
        member.leave();
        loop.schedule(LEAVE_DELAY, this::shutdown);
      } else {
        shutdown();
      }
    });
    try {
      if (closed.await(LEAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        sockets.awaitFreePort(LEAVE_TIMEOUT);
      }
    } catch (InterruptedException hurry) {
      Thread.currentThread().interrupt();
    }
  }

  private void shutdown() {
    try {
      sockets.close();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } finally {
      loop.close();
      closed.countDown();
    }
  }
}
