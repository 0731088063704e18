package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;

import io.grpc.Channel;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchGrpc;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import io.swarmd.swarmctl.SwarmctlMain;
import io.swarmd.swarmctl.command.CommandContext;
import io.swarmd.swarmctl.connection.Destination;
import io.swarmd.swarmd.DockerDrivenNode.CommandResult;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A user's machine, with docker, a swarmctl that runs in this process, and the context {@code work}. */
final class Laptop {

  /** What the user does with a link. */
  interface Browser {
    void visit(String link) throws Exception;
  }

  private static final Pattern LINK = Pattern.compile("(http\\S+)\\s");

  private final Path config;
  private final Map<String, String> environment = new HashMap<>();

  Laptop(Path base) throws IOException {
    config = Files.createTempDirectory(base, "docker");
    environment.put("DOCKER_CONFIG", config.toString());
  }

  Path config() {
    return config;
  }

  /** Gives it a desktop, on which this script opens the link in {@code $1}. */
  Laptop withBrowser(String script) throws IOException {
    Path program = Files.createTempFile(config.getParent(), "browser", "",
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    return with("BROWSER", Files.writeString(program, "#!/bin/sh\n" + script + "\n").toString());
  }

  Laptop with(String variable, String value) {
    environment.put(variable, value);
    return this;
  }

  CommandResult swarmctl(String command) {
    return swarmctl(command, new ByteArrayOutputStream());
  }

  /** Runs a login, and visits the first link that it prints. */
  CommandResult swarmctl(String command, Browser browser) throws Exception {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    CompletableFuture<CommandResult> login =
        CompletableFuture.supplyAsync(() -> swarmctl(command, err), Thread::startVirtualThread);
    await().until(() -> login.isDone() || LINK.matcher(err.toString(StandardCharsets.UTF_8)).find());
    Matcher link = LINK.matcher(err.toString(StandardCharsets.UTF_8));
    if (!login.isDone() && link.find()) {
      browser.visit(link.group(1));
    }
    return login.get();
  }

  private CommandResult swarmctl(String command, ByteArrayOutputStream err) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int code = SwarmctlMain.program(new CommandContext(InputStream.nullInputStream(), new PrintStream(out), new PrintStream(err),
        environment::get, new Destination(environment::get)::connect, Instant::now, System::nanoTime, Thread::sleep))
        .run(command.split(" "));
    return new CommandResult(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  CommandResult docker(String command) {
    return DockerDrivenNode.run(List.of("docker", "--config", config.toString(), "--context", "work"), "", command.split(" "));
  }

  Channel connect() {
    return new Destination(environment::get).connect("docker-context:work");
  }

  /** Returns a stream that is open, and on which nothing more arrives. */
  Iterator<WatchMessage> openStream() {
    WatchRequest.Builder request = WatchRequest.newBuilder();
    request.addEntriesBuilder().setKind("config").setAction(WatchActionKind.WATCH_ACTION_UPDATE);
    Iterator<WatchMessage> stream = WatchGrpc.newBlockingStub(connect()).watch(request.build());
    stream.next();
    return stream;
  }
}
