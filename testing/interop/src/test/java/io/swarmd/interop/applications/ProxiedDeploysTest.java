package io.swarmd.interop.applications;

import static io.swarmd.interop.applications.Deploys.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Deploys behind an nginx that keeps its connections open, and of one that speaks only HTTPS. */
@Tag("soak")
@Timeout(900)
@ExtendWith(SharedApplicationServer.class)
@ResourceLock(value = SharedApplicationServer.LOCK, mode = ResourceAccessMode.READ)
@Execution(ExecutionMode.CONCURRENT)
class ProxiedDeploysTest {

  private static void addNginx(Site site, String http, String more) throws IOException {
    Path configuration = Files.writeString(site.newFile("nginx"), "events {} http { " + http + " }");
    site.override("services: {nginx: {image: 'shop.test/nginx:1', volumes: ['%s:/etc/nginx/nginx.conf:ro']%s}}"
        .formatted(configuration, more));
  }

  @Test
  void pooledConnectionsReachTheNewVersionWhileItIsWatched(ApplicationServer swarm) throws IOException {
    try (Site site = swarm.site(Application.NODE, "pooled")) {
      site.override("services: {web: {ports: !reset []}}");
      addNginx(site, """
          upstream web { server web:3000; keepalive 8; }
          server { listen 80; location / { proxy_http_version 1.1; proxy_set_header Connection ''; proxy_pass http://web; } }
          """, ", ports: ['${HTTP_PORT}:80'], depends_on: [web]");
      site.install();
      try (SteadyClient client = site.steadyClient("/")) {
        site.deploy(Map.of("RELEASE", "2")).orFail();
        client.awaitRelease("2");

        assertThat(site.history()).endsWith("watching");
        assertThat(client.failures()).isEmpty();
      }
    }
  }

  @Test
  void httpsServerThatRespondsWorseIsRejected(ApplicationServer swarm) throws IOException {
    try (Site site = swarm.site(Application.NODE, "secure")) {
      Path key = site.newFile("key");
      swarm.client().run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=secure.test", "-keyout",
          key.toString(), "-out", key + ".crt").orFail();
      Files.writeString(key, Files.readString(Path.of(key + ".crt")), StandardOpenOption.APPEND);
      site.override("services: {nginx: {volumes: ['%s:/server.pem:ro']}}".formatted(key));
      String server = "server { listen 5001 ssl; ssl_certificate /server.pem; ssl_certificate_key /server.pem; return %d; }";
      addNginx(site, server.formatted(200), "");
      site.install();

      addNginx(site, server.formatted(204), "");
      assertThat(site.deploy(Map.of()).orFail()).contains("responds on port 5001 (HTTPS, Host: ");

      addNginx(site, server.formatted(500), "");
      assertRejected(site.deploy(Map.of()), site.service("nginx"), "(HTTPS, Host: ", "with status 500");
    }
  }
}
