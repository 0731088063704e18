package io.swarmd.embed.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.httpclient5.ApacheDockerHttpClient;
import io.grpc.Channel;
import io.swarmd.dockerapi.EngineApi;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.HttpEndpoint.Listener;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.dockerapi.swarm.NodeLife;
import io.swarmd.dockerapi.system.Program;
import io.swarmd.embed.start.TemporaryDirectory;
import io.swarmd.model.release.ProgramVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/** Serves the Docker API of a swarm on a unix socket, and provides a client for it. */
public final class DockerAccess implements AutoCloseable {

  private final TemporaryDirectory directory;
  private final String host;
  private final EngineApi api;
  private final DockerClient client;

  private DockerAccess(TemporaryDirectory directory, Path socket, EngineApi api) {
    this.directory = directory;
    this.host = "unix://" + socket;
    this.api = api;
    this.client = client(host);
  }

  /**
   * Starts to serve.
   *
   * @param managers a channel to them
   * @param nodeId the node that the API reports as its own
   */
  public static DockerAccess open(Channel managers, String nodeId) {
    TemporaryDirectory directory = TemporaryDirectory.create();
    Path socket = directory.path().resolve("docker.sock");
    try {
      return new DockerAccess(directory, socket, EngineApi.start(List.of(new Listener.Unix(socket, Optional.empty())),
          program(directory.path()), new EmbeddedNode(nodeId, managers), LocalEngine.none()));
    } catch (IOException failed) {
      directory.close();
      throw new UncheckedIOException(failed);
    }
  }

  private static Program program(Path directory) {
    return new Program(ProgramVersion.TEXT, "swarm", System.getProperty("os.arch"),
        System.getProperty("os.version"), System.getProperty("os.name"), Runtime.getRuntime().availableProcessors(),
        Runtime.getRuntime().maxMemory(), directory.toString());
  }

  /** Ignores environment variables for other Engines. */
  private static DockerClient client(String host) {
    DockerClientConfig config = new DefaultDockerClientConfig.Builder().withProperties(new Properties())
        .withDockerHost(host).withDockerTlsVerify(false).withDockerConfig("/nonexistent").build();
    return DockerClientImpl.getInstance(config, new ApacheDockerHttpClient.Builder().dockerHost(config.getDockerHost()).build());
  }

  /** The API's address: {@code unix:///...}. */
  public String host() {
    return host;
  }

  public DockerClient client() {
    return client;
  }

  @Override
  public void close() {
    try {
      client.close();
    } catch (IOException alreadyClosed) {
      // Its connections are closed, which is enough.
    }
    api.close();
    directory.close();
  }

  /** A manager that stays in its swarm for as long as the program wants. */
  private record EmbeddedNode(String nodeId, Channel managers) implements NodeLife {

    private static final String EMBEDDED_ERROR = "this swarm is a part of a Java program, which starts and closes it";

    @Override
    public Standing standing() {
      return new Standing(State.ACTIVE, nodeId, "127.0.0.1", Optional.of(managers), "", List.of());
    }

    @Override
    public String found(Founding founding) {
      throw new Failure(503, EMBEDDED_ERROR);
    }

    @Override
    public void join(Joining joining) {
      throw new Failure(503, EMBEDDED_ERROR);
    }

    @Override
    public void leave(boolean force) {
      throw new Failure(503, EMBEDDED_ERROR);
    }

    @Override
    public void unlock(String key) {
      throw new Failure(503, EMBEDDED_ERROR);
    }
  }
}
