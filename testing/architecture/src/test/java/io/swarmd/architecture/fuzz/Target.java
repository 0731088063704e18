package io.swarmd.architecture.fuzz;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Annotations;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.compose.ComposeRequest;
import io.swarmd.compose.file.FileAccess;
import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Report;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.variables.EnvFile;
import io.swarmd.gossip.wire.Envelopes;
import io.swarmd.gossip.wire.Malformed;
import io.swarmd.http.HttpMessages;
import io.swarmd.http.Multiplexer;
import io.swarmd.model.access.PolicyRules;
import io.swarmd.model.expansion.TaskTemplates;
import io.swarmd.model.route.Route;
import io.swarmd.model.schedule.Cron;
import io.swarmd.model.schedule.ExecJob;
import io.swarmd.model.schedule.InvalidScheduleException;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.store.traefik.TraefikLabels;
import io.swarmd.store.traefik.TraefikMiddlewares;
import io.swarmd.swarmctl.command.CommandException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The fuzzed parsers. Each parses its input or rejects it in its own way; anything else is a finding. */
public enum Target {

  COMPOSE(ComposeException.class, input -> Project.read(new ComposeRequest(Path.of("/shop")), files(input), Map.of("A", "1"))),
  ENV(ComposeException.class, input -> EnvFile.read(text(input), ".env", _ -> null, Map.of(), new Report())),
  TEMPLATE(IllegalArgumentException.class, input -> template(text(input))),
  CRON(InvalidScheduleException.class, input -> Cron.parse(text(input), ZoneOffset.UTC)
      .latest(Instant.parse("2026-03-01T00:00:00Z"), Instant.parse("2026-11-01T00:00:00Z"), Instant.EPOCH)),
  LABELS(StatusRuntimeException.class, Target::labels),
  TRAEFIK(IllegalArgumentException.class, Target::traefikLabels),
  POLICY(CommandException.class, input -> PolicyRules.errors(
      (AccessPolicy) invokeNonPublic("io.swarmd.swarmctl.access.PolicyFile", "read", input, "policy.yml"))),
  TAR(IOException.class, input ->
      invokeNonPublic("io.swarmd.images.TarFile", "write", new ByteArrayInputStream(input), Path.of("/dev/null"))),
  MULTIPLEXER(ProtocolException.class, Target::multiplexer),
  DNS(IOException.class, DnsMessages::answer),
  GOSSIP(Malformed.class, input -> input.length % 2 == 0 ? Envelopes.datagram(input) : Envelopes.stream(input)),
  HTTP(IOException.class, input -> http(new ByteArrayInputStream(input)));

  private interface Parser {
    Object read(byte[] input) throws Exception;
  }

  private final Class<? extends Exception> refusal;
  private final Parser parser;

  Target(Class<? extends Exception> refusal, Parser parser) {
    this.refusal = refusal;
    this.parser = parser;
  }

  /** Called by Jazzer. */
  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    valueOf(System.getProperty("fuzz.target")).read(input);
  }

  void read(byte[] input) throws Exception {
    try {
      parser.read(input);
    } catch (Exception failure) {
      if (!refusal.isInstance(failure)) {
        throw failure;
      }
    }
  }

  /** The seed corpus, and inputs that have revealed bugs. */
  Path inputs() {
    return Path.of("src/test/resources/fuzz", name().toLowerCase(Locale.ROOT));
  }

  private static String text(byte[] input) {
    return new String(input, StandardCharsets.UTF_8);
  }

  /** Every YAML file has the same content, so the input can include and extend itself. */
  private static FileAccess files(byte[] input) {
    return new FileAccess() {
      @Override
      public byte[] read(Path file) throws NoSuchFileException {
        if (!isFile(file)) {
          throw new NoSuchFileException(file.toString());
        }
        return input;
      }

      @Override
      public boolean isFile(Path path) {
        return path.endsWith("compose.yaml") || path.endsWith("b.yaml");
      }
    };
  }

  /** Every third stream is rejected, as by a busy server. The others must all end with the connection. */
  private static Object multiplexer(byte[] input) throws IOException {
    List<Multiplexer.Substream> streams = new ArrayList<>();
    new Multiplexer(() -> {}).receive(new ByteArrayInputStream(input), stream -> {
      streams.add(stream);
      if (streams.size() % 3 == 0) {
        stream.close();
      }
    });
    for (Multiplexer.Substream stream : streams) {
      stream.input().transferTo(OutputStream.nullOutputStream());
    }
    return streams;
  }

  private static Object template(String text) {
    Task.Builder task = Task.newBuilder().setId("t1").setSlot(1);
    task.getServiceAnnotationsBuilder().setName("web").putLabels("a", "b");
    task.getSpecBuilder().getContainerBuilder().setHostname(text);
    return TaskTemplates.expand(task.build(), NodeDescription.getDefaultInstance());
  }

  /** Each line is a label. */
  private static Annotations annotations(byte[] input) {
    Annotations.Builder labels = Annotations.newBuilder().setName("web");
    text(input).lines().map(line -> line.split("=", 2)).forEach(pair -> labels.putLabels(pair[0], pair[pair.length - 1]));
    return labels.build();
  }

  /** Loops read other programs' labels without prior validation. */
  private static Object labels(byte[] input) throws Exception {
    ServiceSpec.Builder builder = ServiceSpec.newBuilder().setAnnotations(annotations(input));
    builder.getReplicatedBuilder().setReplicas(1);
    builder.getTaskBuilder().getContainerBuilder().setImage("web");
    ServiceSpec spec = builder.build();
    return List.of(ExecJob.of(spec), ExecJob.warnings(spec), Schedule.of(spec.getAnnotations()),
        Route.of(spec.getAnnotations()),
        String.valueOf(invokeNonPublic("io.swarmd.controlapi.service.SpecRules", "check", true, spec)));
  }

  private static Object http(InputStream input) throws IOException {
    HttpMessages messages = input.read() == '<' ? HttpMessages.responses(input) : HttpMessages.requests(input);
    int count = 0;
    while (messages.next().isPresent()) {
      count++;
    }
    return count;
  }

  /** Calls a static method that is not public. */
  private static Object invokeNonPublic(String type, String name, Object... arguments) throws Exception {
    Method method = Stream.of(Class.forName(type).getDeclaredMethods())
        .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length).findFirst().orElseThrow();
    method.setAccessible(true);
    try {
      return method.invoke(null, arguments);
    } catch (InvocationTargetException failed) {
      throw failed.getCause() instanceof Exception own ? own : failed;
    }
  }

  private static Object traefikLabels(byte[] input) {
    Service service = Service.newBuilder().setSpec(ServiceSpec.newBuilder().setAnnotations(annotations(input))).build();
    return TraefikLabels.read(service, new TraefikMiddlewares(List.of(service), _ -> Optional.empty()));
  }
}
