package io.swarmd.interop.applications;

import io.swarmd.testtools.Checkout;
import java.nio.file.Path;

/** A Compose file of {@code testing/applications}. */
public enum Application {

  WORDPRESS("wordpress/compose.yaml", "nginx", 80),
  DJANGO("django/compose.yaml", "nginx", 80),
  DJANGO_WITHOUT_NGINX("django/gunicorn.yaml", "web", 8000),
  NODE("node/compose.yaml", "web", 3000),
  SQLITE("sqlite/compose.yaml", "web", 8000);

  private final String file;
  private final String frontService;
  private final int frontPort;

  Application(String file, String frontService, int frontPort) {
    this.file = file;
    this.frontService = frontService;
    this.frontPort = frontPort;
  }

  public Path composeFile() {
    return Checkout.file("testing/applications/" + file);
  }

  /** The service that clients reach. */
  public String frontService() {
    return frontService;
  }

  /** The port on which that service listens. */
  public int frontPort() {
    return frontPort;
  }
}
