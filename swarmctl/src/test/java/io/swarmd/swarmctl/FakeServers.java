package io.swarmd.swarmctl;

import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.model.digest.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Servers that are directories. A fake ssh runs swarmctl's scripts in a local bash, with their paths moved there, and with the
 * functions for packages and systemd replaced. A server has the name of its node.
 */
final class FakeServers {

  private static final String SSH = """
      #!/bin/bash
      export PATH=/usr/bin:/bin server=${0%/*}/${*: -2:1}
      [ ! -e "$server/off" ] || { echo 'No route to host' >&2; exit 255; }
      exec bash -s < <(
        exec 2> /dev/null
        echo 'id() { echo 0; }'
        sed -u -e "s#/etc/swarmd\\|/var/cache\\|/run#$server#g" -e "/^{ 'exclusively' 'inspect'/i . ${0%/*}/functions"
      )
      """;
  private static final String FUNCTIONS = """
      inspect() {
        for fact in deb systemd live-restore; do reply $fact yes; done
        for fact in certificate version; do reply $fact "$(cat "$server/$fact")"; done
        reply architecture amd64
        inspect_boot
      }
      update_lists() { [ ! -e "$server/offline" ] || fail 'no network'; }
      verify_package() { :; }
      await_package_manager() { :; }
      install_packages() { tail -n 1 "$upload" > "$server/version"; }
      program_version() { reply version "swarmd $(cat "$server/version")"; }
      resume() { reply state active; }
      """;

  private final Path directory;
  private final List<String> names;

  FakeServers(Path directory, List<String> names, String version) throws IOException {
    this.directory = directory;
    this.names = names;
    Files.setPosixFilePermissions(Files.writeString(directory.resolve("ssh"), SSH), PosixFilePermissions.fromString("rwx------"));
    Files.writeString(directory.resolve("functions"), FUNCTIONS);
    CertificateAuthority authority = CertificateAuthority.create(Instant.now());
    for (String name : names) {
      Files.writeString(Files.createDirectory(directory.resolve(name)).resolve("version"), version);
      Files.write(file(name, "certificate"), Base64.getEncoder().encode(NodeCredentials.issue(authority,
          new NodeSubject(name, Role.MANAGER, "cluster"), CertificateAuthority.DEFAULT_EXPIRY, Instant.now()).chainPem()));
    }
  }

  Path file(String server, String name) {
    return directory.resolve(server).resolve(name);
  }

  String version(String server) {
    try {
      return Files.readString(file(server, "version")).strip();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  void install(String server, String version) throws IOException {
    Files.writeString(file(server, "version"), version);
  }

  Path newPackage(String version) throws IOException {
    return Files.writeString(directory.resolve("swarmd_" + version + "_amd64.deb"), "!<arch>\ndebian-binary\n" + version + "\n");
  }

  /** The environment of a new client machine, whose context "swarm" has all servers. */
  Map<String, String> newClient() throws IOException {
    Path home = Files.createTempDirectory(directory, "docker");
    String nodes = names.stream().map(name -> "{\"ID\": \"" + name + "\", \"Host\": \"ssh://root@" + name + "\"}")
        .collect(Collectors.joining(", "));
    Files.writeString(Files.createDirectories(home.resolve("contexts/meta/" + Sha256.hex("swarm"))).resolve("meta.json"), """
        {"Name": "swarm", "Endpoints": {"docker": {"Host": "ssh://root@%1$s"}},
         "Metadata": {"swarmd": {"ID": "cluster", "Host": "ssh://root@%1$s", "Nodes": [%2$s]}}}
        """.formatted(names.getFirst(), nodes));
    return Map.of("PATH", directory.toString(), "DOCKER_CONFIG", home.toString());
  }
}
