package io.swarmd.network.proxy;

import io.swarmd.api.v1.DoorRoute;
import io.swarmd.api.v1.RouteAccess;
import io.swarmd.network.password.PasswordHashes;
import io.swarmd.network.state.ProxyTable;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks passwords against hashes for one proxy: HAProxy lacks apr1, and bcrypt would stall its other requests. proxy.lua sends a
 * line with the lock and the Authorization header, and gets {@code yes}, {@code no} or {@code unknown}. Anyone can cause such a
 * question, so their size, number and CPU use are limited. Thread-safe.
 */
final class PasswordVerifier implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(PasswordVerifier.class);
  private static final Pattern QUESTION = Pattern.compile("(\\S++) (?i:basic) ++(\\S++)");
  private static final int MAX_QUESTION_BYTES = 1100;
  private static final int MAX_CONNECTIONS = 512;
  private static final int MAX_PENDING = 64;
  /** Guesses at one host must leave room for the others. */
  private static final int MAX_PENDING_PER_LOCK = 16;

  private enum Verdict { YES, NO, UNKNOWN }

  /** @param credentials {@code NAME:PASSWORD} in Base64 */
  private record Question(String lock, String credentials) {}

  private final Path path;
  private final Semaphore connections = new Semaphore(MAX_CONNECTIONS);
  /** A platform thread, as a virtual one would hold up its carrier. */
  private final ExecutorService hashing =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().name("proxy-passwords").daemon().factory());
  private final Map<Question, CompletableFuture<Verdict>> pending = new HashMap<>();
  private Map<String, List<String>> usersByLock = Map.of();
  private Optional<ServerSocketChannel> listener = Optional.empty();

  PasswordVerifier(ProxyFiles files) {
    this.path = files.root().resolve("verify.sock");
  }

  /** Starts to listen when the first route has hashed passwords. */
  synchronized void update(ProxyTable table) throws IOException {
    usersByLock = table.routes().values().stream().map(DoorRoute::getAccess).filter(access -> access.getHashedUsersCount() > 0)
        .distinct().collect(Collectors.toMap(AccessRules::lock, RouteAccess::getHashedUsersList));
    if (!usersByLock.isEmpty() && listener.filter(ServerSocketChannel::isOpen).isEmpty()) {
      listener = Optional.of(listen());
    }
  }

  private ServerSocketChannel listen() throws IOException {
    Files.deleteIfExists(path);
    ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      channel.bind(UnixDomainSocketAddress.of(path), MAX_CONNECTIONS);
      // HAProxy runs as nobody. The directory above its root keeps other users out.
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw-rw-"));
    } catch (IOException failure) {
      channel.close();
      throw failure;
    }
    Thread.startVirtualThread(() -> accept(channel));
    return channel;
  }

  /** After a failure, the next update listens again. */
  private void accept(ServerSocketChannel channel) {
    try (channel) {
      while (channel.isOpen()) {
        SocketChannel connection = channel.accept();
        if (connections.tryAcquire()) {
          Thread.startVirtualThread(() -> serve(connection));
        } else {
          connection.close();
        }
      }
    } catch (IOException closed) {
      log.debug("stopped verifying passwords", closed);
    }
  }

  private void serve(SocketChannel connection) {
    try (connection) {
      InputStream input = new BufferedInputStream(Channels.newInputStream(connection), MAX_QUESTION_BYTES);
      Matcher line = QUESTION.matcher(readLine(input));
      Verdict verdict = line.matches() ? ask(new Question(line.group(1), line.group(2))).join() : Verdict.NO;
      connection.write(StandardCharsets.US_ASCII.encode(verdict.name().toLowerCase(Locale.ROOT) + "\n"));
    } catch (IOException gone) {
      log.debug("the proxy did not wait for a password check", gone);
    } finally {
      connections.release();
    }
  }

  /** Empty if it is too long or incomplete. */
  private static String readLine(InputStream input) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = input.read(); next != '\n'; next = input.read()) {
      if (next < 0 || line.length() == MAX_QUESTION_BYTES) {
        return "";
      }
      line.append((char) next);
    }
    return line.toString();
  }

  /** Parallel requests with the same password share one check. */
  private synchronized CompletableFuture<Verdict> ask(Question question) {
    pending.values().removeIf(CompletableFuture::isDone);
    List<String> users = usersByLock.get(question.lock());
    if (users == null || (!pending.containsKey(question) && isBusy(question.lock()))) {
      return CompletableFuture.completedFuture(Verdict.UNKNOWN);
    }
    return pending.computeIfAbsent(question, _ -> CompletableFuture.supplyAsync(
        () -> matches(users, question.credentials()) ? Verdict.YES : Verdict.NO, hashing));
  }

  private boolean isBusy(String lock) {
    return pending.size() >= MAX_PENDING
        || pending.keySet().stream().filter(other -> other.lock().equals(lock)).count() >= MAX_PENDING_PER_LOCK;
  }

  private static boolean matches(List<String> users, String credentials) {
    byte[] login;
    try {
      login = Base64.getDecoder().decode(credentials);
    } catch (IllegalArgumentException malformed) {
      return false;
    }
    int passwordStart = new String(login, StandardCharsets.ISO_8859_1).indexOf(':') + 1;
    if (passwordStart == 0) {
      return false;
    }
    String prefix = new String(login, 0, passwordStart, StandardCharsets.UTF_8);
    Optional<String> user = users.stream().filter(line -> line.startsWith(prefix)).findFirst();
    // An unknown name takes as long as a known one.
    String hash = user.orElse(users.getFirst()).split(":", 2)[1];
    return PasswordHashes.matches(hash, Arrays.copyOfRange(login, passwordStart, login.length)) && user.isPresent();
  }

  @Override
  public synchronized void close() {
    usersByLock = Map.of();
    hashing.shutdown();
    try {
      if (listener.isPresent()) {
        listener.get().close();
      }
    } catch (IOException failure) {
      log.debug("cannot close {}", path, failure);
    }
  }
}
