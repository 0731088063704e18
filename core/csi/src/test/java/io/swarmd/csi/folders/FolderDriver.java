package io.swarmd.csi.folders;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.File;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A CSI plugin for tests. A volume is a directory mounted with {@code mount --bind}, or a disk image for block volumes. All state
 * is in files of a {@link FolderStore}, so it is shared by the drivers of several nodes and survives restarts.
 *
 * <p>It runs within a test, as a separate process, or in a Docker Engine plug-in.
 */
public final class FolderDriver implements AutoCloseable {

  /**
   * The driver's configuration.
   *
   * @param node its name for the local node
   * @param attaches whether volumes must be attached to a node
   * @param stages whether volumes are mounted in a staging directory first
   * @param zone of the node; empty if volumes can be used everywhere
   * @param volumesMax the node's volume limit; 0 for unlimited
   */
  public record Settings(String node, boolean attaches, boolean stages, String zone, long volumesMax) {

    public static Settings of(String node) {
      return new Settings(node, true, true, "", 0);
    }

    public Settings withoutAttaching() {
      return new Settings(node, false, stages, zone, volumesMax);
    }

    public Settings withoutStaging() {
      return new Settings(node, attaches, false, zone, volumesMax);
    }

    public Settings inZone(String name) {
      return new Settings(node, attaches, stages, name, volumesMax);
    }

    public Settings withVolumesMax(long most) {
      return new Settings(node, attaches, stages, zone, most);
    }

    Map<String, String> environment(FolderStore store) {
      return Map.of("STORE", store.directory().toString(), "NODEID", node, "ATTACH", Boolean.toString(attaches),
          "STAGING", Boolean.toString(stages), "ZONE", zone, "MAX_VOLUMES", Long.toString(volumesMax));
    }

    static Settings of(Map<String, String> environment) {
      return new Settings(environment.getOrDefault("NODEID", "node"),
          !environment.getOrDefault("ATTACH", "").equals("false"), !environment.getOrDefault("STAGING", "").equals("false"),
          environment.getOrDefault("ZONE", ""), Long.parseLong(environment.getOrDefault("MAX_VOLUMES", "0")));
    }
  }

  private static final Pattern NEEDED = Pattern.compile("csi|proto|grpc|netty|guava|failureaccess|perfmark");

  private final Path socket;
  private final EventLoopGroup threads =
      new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("folder-driver", true), NioIoHandler.newFactory());
  private final Server server;

  private FolderDriver(Path socket, FolderStore store, Settings settings) throws IOException {
    this.socket = socket;
    Files.createDirectories(socket.toAbsolutePath().getParent());
    Files.deleteIfExists(socket);
    this.server = NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
        .channelType(NioServerDomainSocketChannel.class)
        .bossEventLoopGroup(threads).workerEventLoopGroup(threads)
        .addService(new FolderIdentity(store, settings))
        .addService(new FolderController(store, settings))
        .addService(new FolderNode(store, settings))
        .build().start();
  }

  /** Listens on the socket; replaces a file that is there. */
  public static FolderDriver start(Path socket, FolderStore store, Settings settings) throws IOException {
    return new FolderDriver(socket, store, settings);
  }

  /** The command line that starts it as a separate process. */
  public static List<String> command(Path socket, FolderStore store, Settings settings) {
    List<String> command = new ArrayList<>(List.of("env", "CSI_ENDPOINT=unix://" + socket));
    settings.environment(store).forEach((name, value) -> command.add(name + "=" + value));
    command.addAll(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
        String.join(File.pathSeparator, classPath()), FolderDriver.class.getName()));
    return command;
  }

  /** The test class path entries it needs. */
  static List<String> classPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(part -> NEEDED.matcher(part).find() && Files.exists(Path.of(part))).toList();
  }

  /**
   * Reads its settings from the environment: {@code STORE}, the directory for all files; {@code CSI_ENDPOINT}, as {@code
   * unix:///run/csi.sock}; {@code NODEID}; {@code ATTACH=false}; {@code STAGING=false}; {@code ZONE}; {@code MAX_VOLUMES}.
   */
  public static void main(String... arguments) throws Exception {
    Map<String, String> environment = System.getenv();
    Path socket = Path.of(environment.get("CSI_ENDPOINT").replaceFirst("^unix://", ""));
    start(socket, FolderStore.in(Path.of(environment.get("STORE"))), Settings.of(environment)).server.awaitTermination();
  }

  /** Stops it and leaves its socket behind, like a killed process. */
  public void kill() {
    server.shutdownNow();
    threads.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  /** Its mounts stay. */
  @Override
  public void close() throws IOException {
    kill();
    Files.deleteIfExists(socket);
  }
}
