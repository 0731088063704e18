package io.swarmd.swarmd;

import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.GetConfigRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.Service;
import io.swarmd.swarmctl.SwarmctlMain;
import io.swarmd.swarmctl.command.CommandContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code swarmctl} in this process, with one real manager for each class. Each test has stacks of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class StackCommandsOnManager {

  LocalSwarm swarm;
  @TempDir Path directory;
  final List<String> calls = new CopyOnWriteArrayList<>();
  String dockerHost;
  /** The client dies when it would make one more call. */
  volatile int maxCalls;

  private final ClientInterceptor counter = new ClientInterceptor() {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      synchronized (calls) {
        if (calls.size() >= maxCalls) {
          throw Status.UNAUTHENTICATED.withDescription("killed").asRuntimeException();
        }
        calls.add(method.getBareMethodName());
      }
      return next.newCall(method, options);
    }
  };

  @BeforeAll
  void start() throws IOException {
    swarm = new LocalSwarm(LocalSwarm.temporaryDirectory());
    swarm.start("m1");
    await("a node").ignoreException(StatusRuntimeException.class).until(() -> swarm.control("m1")
        .listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream().anyMatch(node -> node.hasDescription()));
  }

  @BeforeEach
  void resetClient() {
    dockerHost = "unix:///none";
    maxCalls = Integer.MAX_VALUE;
  }

  @AfterAll
  void stop() {
    swarm.close();
  }

  /** Returns all that the command prints. */
  String swarmctl(String... arguments) {
    calls.clear();
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(output, true, StandardCharsets.UTF_8);
    SwarmctlMain.program(new CommandContext(InputStream.nullInputStream(), both, both, Map.of("DOCKER_HOST", dockerHost)::get,
        _ -> ClientInterceptors.intercept(swarm.channel("m1"), counter), Instant::now, System::nanoTime, Thread::sleep))
        .run(arguments);
    return output.toString(StandardCharsets.UTF_8).replace(directory + "/", "");
  }

  /** Waits only with {@code --wait}. */
  String deploy(String stack, String file, String... flags) throws IOException {
    return swarmctl(Stream.concat(Stream.of("stack", "deploy", "--detach", "--resolve-image", "never", "-c",
        write("compose.yaml", file).toString(), stack), Stream.of(flags)).toArray(String[]::new));
  }

  Path write(String name, String content) throws IOException {
    return Files.setPosixFilePermissions(Files.writeString(directory.resolve(name), content),
        PosixFilePermissions.fromString("rw-r--r--"));
  }

  Service service(String name) {
    return swarm.control("m1").listServices(ListServicesRequest.newBuilder()
        .setFilters(ListServicesRequest.Filters.newBuilder().addNames(name)).build()).getServices(0);
  }

  List<String> configs(String name) {
    return service(name).getSpec().getTask().getContainer().getConfigsList().stream().map(config -> swarm.control("m1")
        .getConfig(GetConfigRequest.newBuilder().setConfigId(config.getConfigId()).build()).getConfig().getSpec().getData()
        .toStringUtf8()).toList();
  }

  /** The names of the stack's networks, secrets, configs, homes and services. */
  List<String> objects(String stack) {
    String all = Stream.of("network", "secret", "config", "volume", "service").map(kind -> swarmctl(kind, "ls"))
        .collect(Collectors.joining());
    return Pattern.compile(stack + "_\\w+").matcher(all).results().map(MatchResult::group).distinct().toList();
  }
}
