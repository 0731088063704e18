package io.swarmd.simulation.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.swarmd.api.v1.User;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.proto.CallingUser;
import io.swarmd.swarmctl.SwarmctlMain;
import io.swarmd.swarmctl.command.CommandContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs {@code swarmctl} on the calling thread. Simulated time passes while it waits. A deploy reads from several threads at once,
 * so they take turns with the simulation.
 */
public record SimulatedSwarmctl(SimulatedEnvironment environment, List<BindableService> services, User user)
    implements ServerInterceptor {
  private static final Duration TICK = Duration.ofMillis(50);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** Returns the output of a command that must succeed. */
  public String run(String... line) {
    return run(0, line);
  }

  public String run(int expectedCode, String... line) {
    String name = InProcessServerBuilder.generateName();
    InProcessServerBuilder builder = InProcessServerBuilder.forName(name).directExecutor().intercept(this);
    services.forEach(builder::addService);
    Server server = builder.build();
    ManagedChannel channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    try {
      server.start();
      ByteArrayOutputStream written = new ByteArrayOutputStream();
      PrintStream both = new PrintStream(written, true, StandardCharsets.UTF_8);
      int code = SwarmctlMain.program(new CommandContext(InputStream.nullInputStream(), both, both, _ -> null, _ -> channel,
          environment::now, environment::monotonicNanos, this::advance)).run(line);
      String output = written.toString(StandardCharsets.UTF_8);
      assertThat(code).as("%s: %s", List.of(line), output).isEqualTo(expectedCode);
      return output;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  private void advance(Duration duration) {
    synchronized (environment) {
      environment.runFor(duration);
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    AtomicBoolean closed = new AtomicBoolean();
    ServerCall<Q, R> observed = new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
      @Override
      public void close(Status status, Metadata trailers) {
        closed.set(true);
        super.close(status, trailers);
      }
    };
    ServerCall.Listener<Q> listener =
        Contexts.interceptCall(Context.current().withValue(CallingUser.KEY, user), observed, headers, next);
    return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onHalfClose() {
        synchronized (environment) {
          super.onHalfClose();
          Instant deadline = environment.now().plus(TIMEOUT);
          while (!closed.get()) {
            assertThat(environment.now()).as(call.getMethodDescriptor().getFullMethodName()).isBefore(deadline);
            advance(TICK);
          }
        }
      }
    };
  }
}
