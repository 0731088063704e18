package io.swarmd.csi.folders;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of a Docker plug-in that runs the {@link FolderDriver}, for {@code docker plugin create NAME DIR}. It uses the
 * programs of this machine, and has the store at the same path.
 */
public final class FolderPlugin {

  private static final String MOUNT =
      "{\"source\": \"%1$s\", \"destination\": \"%1$s\", \"type\": \"bind\", \"options\": [\"rbind\", \"%2$s\"]}";

  private FolderPlugin() {}

  /** @param pluginDirectory is created */
  public static void write(Path pluginDirectory, FolderStore store, FolderDriver.Settings settings) throws IOException {
    Path root = pluginDirectory.resolve("rootfs");
    for (String directory : List.of("data/published", "data/staged", "jars", "proc", "sys", "tmp", "usr", "run/docker/plugins",
        store.directory().toString().substring(1))) {
      Files.createDirectories(root.resolve(directory));
    }
    for (String link : List.of("bin", "lib", "lib64", "sbin")) {
      Files.createSymbolicLink(root.resolve(link), Path.of("usr", link));
    }
    List<String> classPath = new ArrayList<>();
    for (String part : FolderDriver.classPath()) {
      String copy = "/jars/" + classPath.size() + "-" + Path.of(part).getFileName();
      copy(Path.of(part), root.resolve(copy.substring(1)));
      classPath.add(copy);
    }
    Files.writeString(pluginDirectory.resolve("config.json"), """
        {"description": "A pluginDirectory for each volume", "workdir": "/", "network": {"type": "host"},
         "entrypoint": ["%s", "-Xmx64m", "-cp", "%s", "%s"],
         "interface": {"types": ["docker.csicontroller/1.0", "docker.csinode/1.0"], "socket": "csi.sock"},
         "env": [%s],
         "linux": {"capabilities": ["CAP_SYS_ADMIN"]}, "propagatedMount": "/data/published",
         "mounts": [%s]}
        """.formatted(
        Path.of(System.getProperty("java.home"), "bin", "java"), String.join(":", classPath), FolderDriver.class.getName(),
        Stream.concat(Stream.of(variable("CSI_ENDPOINT", "unix:///run/docker/plugins/csi.sock")),
            settings.environment(store).entrySet().stream().map(each -> variable(each.getKey(), each.getValue())))
            .collect(Collectors.joining(", ")),
        MOUNT.formatted("/usr", "ro") + ", " + MOUNT.formatted(store.directory(), "rw")));
  }

  private static String variable(String name, String value) {
    return "{\"name\": \"%s\", \"value\": \"%s\", \"settable\": [\"value\"]}".formatted(name, value);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      files.forEach(file -> {
        try {
          Files.copy(file, to.resolve(from.relativize(file).toString()));
        } catch (IOException failure) {
          throw new UncheckedIOException(failure);
        }
      });
    }
  }
}
