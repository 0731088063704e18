package io.swarmd.dockerapi.swarm;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.swarmd.dockerapi.EngineApi;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.UnixRequest;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.dockerapi.system.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The Engine API of a fake node in a given state, which reports the commands that reach it. */
final class NodeInState implements NodeLife, AutoCloseable {

  /** Managers without a leader. */
  static final Channel LEADERLESS = new Channel() {
    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      return new FailingCall<>();
    }

    @Override
    public String authority() {
      return "managers";
    }
  };

  private static final class FailingCall<Q, R> extends ClientCall<Q, R> {
    @Override
    public void start(Listener<R> listener, Metadata headers) {
      listener.onClose(Status.UNKNOWN.withDescription("The swarm does not have a leader."), new Metadata());
    }

    @Override
    public void request(int count) {}

    @Override
    public void cancel(String message, Throwable cause) {}

    @Override
    public void halfClose() {}

    @Override
    public void sendMessage(Q message) {}
  }

  /** The node throws this instead of running a command. */
  private static final Failure DONE = new Failure(599, "done");

  private final Path socket = Files.createTempDirectory("api").resolve("s");
  private final EngineApi api;
  private volatile Standing standing = new Standing(State.INACTIVE, "", "", Optional.empty(), "", List.of());

  NodeInState() throws IOException {
    api = EngineApi.start(List.of(new HttpEndpoint.Listener.Unix(socket, Optional.empty())),
        new Program("1", "host", "x86_64", "6", "Linux", 1, 1, "/state"), this, LocalEngine.none());
  }

  void setStanding(Standing now) {
    standing = now;
  }

  /** Returns status and body of the response. */
  String send(String line, String body) throws IOException {
    UnixRequest requests = new UnixRequest(socket);
    String answer = body.isEmpty() ? requests.ask(line) : requests.ask(line, "application/json", body);
    return answer.substring(9, 12) + " " + answer.substring(answer.indexOf("\r\n\r\n") + 4).strip();
  }

  /** Returns the swarm state in the headers of a ping. */
  String pingState() throws IOException {
    return new UnixRequest(socket).ask("GET /_ping").lines().filter(line -> line.startsWith("Swarm: ")).findFirst()
        .orElseThrow().substring("Swarm: ".length());
  }

  @Override
  public Standing standing() {
    return standing;
  }

  @Override
  public String found(Founding founding) {
    throw DONE;
  }

  @Override
  public void join(Joining joining) {
    throw DONE;
  }

  @Override
  public void leave(boolean force) {
    throw DONE;
  }

  @Override
  public void unlock(String key) {
    throw DONE;
  }

  @Override
  public void close() throws IOException {
    api.close();
    Files.deleteIfExists(socket);
    Files.delete(socket.getParent());
  }
}
