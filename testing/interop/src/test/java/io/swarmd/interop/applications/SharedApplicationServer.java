package io.swarmd.interop.applications;

import io.swarmd.interop.SharedSwarmExtension;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Provides one {@link ApplicationServer} to all test classes. With the lock in read mode, they run concurrently. */
public final class SharedApplicationServer extends SharedSwarmExtension {

  public static final String LOCK = "the server with real applications";

  public SharedApplicationServer() {
    super(ApplicationServer.class);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    super.beforeAll(context);
    Tools.need("haproxy", "curl", "mmdebstrap");
  }

  @Override
  protected Started start(Class<?> parameterType) throws IOException {
    ApplicationServer swarm = new ApplicationServer();
    return new Started(swarm, List.of(swarm));
  }
}
