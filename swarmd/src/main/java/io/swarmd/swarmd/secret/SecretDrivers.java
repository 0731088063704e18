package io.swarmd.swarmd.secret;

import io.swarmd.agent.docker.EnginePlugins;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.dispatcher.secret.ProvidedSecret;
import io.swarmd.dispatcher.secret.SecretProvider;
import io.swarmd.model.volume.DriverName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The secret drivers of this machine: programs with a socket in one directory, and Engine plugins
 * (docs/reference/dispatch/sessions-and-assignments.md, 2.3.2). They are looked up for each call, so nothing runs while no secret
 * has a driver. Thread-safe.
 *
 * @param engine the address of this machine's Engine; evaluated each time, as one may be installed later
 */
public record SecretDrivers(Path directory, Supplier<String> engine) implements SecretProvider {

  /** Prevents path traversal. */
  private static final Pattern FILE_NAME = Pattern.compile("\\w[\\w.-]*");
  /** An Engine that hangs must not hold up a call to the manager. */
  private static final int SEARCH_SECONDS = 10;

  @Override
  public CompletableFuture<Boolean> has(String driver) {
    return inThread(() -> find(driver).isPresent()).completeOnTimeout(false, SEARCH_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public CompletableFuture<ProvidedSecret> fetch(Secret secret, Task task) {
    String name = secret.getSpec().getDriver().getName();
    String driver = "secret driver \"" + name + "\"";
    return inThread(() -> {
      Path socket = find(name).orElseThrow(() -> new IllegalStateException("there is no " + driver + " on the leader"));
      try {
        return DriverProtocol.fetch(socket, secret, task);
      } catch (IOException | IllegalArgumentException failure) {
        throw new IllegalStateException(driver + ": " + failure.getMessage());
      }
    });
  }

  /** The work is interrupted when the caller gives up, which closes its socket. */
  private static <T> CompletableFuture<T> inThread(Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread thread = Thread.ofVirtual().name("secret-driver").start(() -> {
      try {
        result.complete(work.get());
      } catch (RuntimeException failure) {
        result.completeExceptionally(failure);
      }
    });
    result.whenComplete((_, _) -> {
      if (!thread.equals(Thread.currentThread())) {
        thread.interrupt();
      }
    });
    return result;
  }

  private Optional<Path> find(String driver) {
    String name = DriverName.plain(driver);
    // The two locations that Docker uses below /run/docker/plugins.
    return Stream.of(name + ".sock", name + "/" + name + ".sock").filter(_ -> FILE_NAME.matcher(name).matches())
        .map(directory::resolve).filter(Files::exists).findFirst().or(() -> EnginePlugins.secretDriver(engine.get(), name));
  }
}
