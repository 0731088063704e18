package io.swarmd.interop.applications;

import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Output;
import java.time.Duration;

/** Builds the images of all applications. Their root file system is built once, and {@code .ci/run} caches it. */
public final class ApplicationImages {

  private static final String MAKE = Checkout.file("testing/applications/images/make").toString();
  private static final String ROOT = Checkout.file("target/applications/root.tar").toString();
  private static final Duration TIMEOUT = Duration.ofMinutes(20);

  private ApplicationImages() {}

  public static synchronized void loadInto(Engine engine) {
    Tools.need("mmdebstrap");
    run(new ProcessBuilder(MAKE, "root", ROOT));
    ProcessBuilder build = new ProcessBuilder(MAKE, "build", ROOT);
    build.environment().put("DOCKER_HOST", engine.address());
    run(build);
  }

  private static void run(ProcessBuilder command) {
    Output.of(command, new byte[0], TIMEOUT).orFail();
  }
}
