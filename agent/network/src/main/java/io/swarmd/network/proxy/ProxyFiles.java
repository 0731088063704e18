package io.swarmd.network.proxy;

import io.swarmd.identity.file.Directories;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.network.overlay.Families;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** The directory with the settings and the socket of one proxy. No key is ever written there. */
public record ProxyFiles(Path directory) {

  public Path settings() {
    return directory.resolve("haproxy.cfg");
  }

  /** Does nothing if the files are there. */
  public void write() throws IOException {
    if (Files.exists(settings())) {
      return;
    }
    Files.createDirectories(directory.getParent());
    Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Files.createDirectories(directory.resolve("empty"));
    for (String name : List.of("routes", "options", "proxies", "certs")) {
      Files.writeString(directory.resolve(name), "");
    }
    StringBuilder text = new StringBuilder();
    try (InputStream template = ProxyFiles.class.getResourceAsStream("haproxy.cfg")) {
      text.append(new String(template.readAllBytes(), StandardCharsets.UTF_8).replace("@DIR@", directory.toString())
          .replace("@IPV6@", Families.ofThisMachine().ipv6() ? "1" : "0"));
    }
    for (int number = 1; number <= RouteProxy.MAX_ROUTES; number++) {
      text.append("backend r").append(number).append("\n  server ").append(Haproxy.WAITING_SERVER)
          .append(" 127.0.0.1:1 backup\n");
    }
    Files.move(Files.writeString(directory.resolve("draft"), text), settings(), StandardCopyOption.ATOMIC_MOVE);
  }

  void delete() throws IOException {
    Directories.deleteTree(directory);
  }
}
