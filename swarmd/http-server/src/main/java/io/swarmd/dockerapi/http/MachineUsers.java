package io.swarmd.dockerapi.http;

import io.swarmd.api.v1.User;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import jdk.net.UnixDomainPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The users of this machine who connect to a unix socket, and their groups. Thread-safe. */
public final class MachineUsers {

  private static final Logger log = LoggerFactory.getLogger(MachineUsers.class);

  private static final String GROUP = "group:";
  /** How long groups are cached, as one docker command makes many requests. */
  private static final long CACHE_TTL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long LOOKUP_SECONDS = 5;

  private record Groups(List<String> names, long readNanos) {}

  private final Map<String, Groups> cache = new ConcurrentHashMap<>();

  /** Returns the user with only the primary group, which is all the socket reports. A user without a name is named by UID. */
  public static User of(UnixDomainPrincipal peer) {
    String name = peer.user().getName();
    return User.newBuilder().setWay(User.Way.SOCKET).setName(name).addGroups(GROUP + peer.group().getName())
        .setOwnsMachine(name.equals("root") || name.equals("0") || name.equals(System.getProperty("user.name"))).build();
  }

  /** Adds the supplementary groups of a local user; may block. Other users are returned unchanged. */
  public User withAllGroups(User user) {
    if (user.getWay() != User.Way.SOCKET || user.getOwnsMachine()) {
      return user;
    }
    long now = System.nanoTime();
    cache.values().removeIf(groups -> now - groups.readNanos >= CACHE_TTL_NANOS);
    Groups groups = cache.get(user.getName());
    if (groups == null) {
      groups = new Groups(lookUp(user.getName()), now);
      cache.put(user.getName(), groups);
    }
    return user.toBuilder().addAllGroups(groups.names.stream().filter(name -> !user.getGroupsList().contains(name)).toList())
        .build();
  }

  /** Runs {@code id}, which also resolves groups from LDAP and similar sources. Group names may contain spaces. */
  private static List<String> lookUp(String user) {
    try {
      Process id = new ProcessBuilder("id", "-Gnz", "--", user).redirectError(Redirect.DISCARD).start();
      CompletableFuture<Void> limit =
          CompletableFuture.runAsync(id::destroyForcibly, CompletableFuture.delayedExecutor(LOOKUP_SECONDS, TimeUnit.SECONDS));
      try (var output = id.getInputStream()) {
        String names = new String(output.readAllBytes(), StandardCharsets.UTF_8);
        // A truncated name could match another group.
        return Arrays.stream(names.substring(0, names.lastIndexOf('\0') + 1).split("\0")).filter(name -> !name.isEmpty())
            .map(GROUP::concat).toList();
      } finally {
        limit.cancel(false);
      }
    } catch (IOException missing) {
      log.warn("using only the primary group of user {}: cannot run the id command: {}", user, missing.getMessage());
      return List.of();
    }
  }
}
