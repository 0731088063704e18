package io.swarmd.network.kernel.linux;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.network.kernel.KernelCapabilities;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a node detects missing kernel features and permissions, and reports them in messages for users. */
@Tag("longer")
class AbilitiesTest {

  private static final String SETPRIV = "setpriv";

  @RegisterExtension
  private final Namespaces namespaces = new Namespaces();

  /** Prints the capabilities of a process. */
  public static void main(String[] none) {
    System.out.println(new LinuxKernel().capabilities());
  }

  @Test
  void rootHasAllKernelCapabilities() {
    Namespaces.needNftables();
    KernelCapabilities abilities = namespaces.kernel.capabilities();
    assertThat(abilities.missing()).allMatch(reason -> reason.startsWith("the kernel has no "));
    assertThat(namespaces.kernel.capabilities()).isEqualTo(abilities);
  }

  @Test
  void suggestsRootWhenUnprivileged() throws IOException {
    Tools.need(SETPRIV);
    Process process = new ProcessBuilder(SETPRIV, "--bounding-set", "-sys_admin,-net_admin", "--inh-caps", "-all",
        Path.of(System.getProperty("java.home"), "bin", "java").toString(), "--enable-native-access=ALL-UNNAMED",
        "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), AbilitiesTest.class.getName())
        .redirectErrorStream(true).start();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    String reason = "this process may not create network namespaces: run swarmd as root";
    assertThat(printed).contains(new KernelCapabilities(List.of(reason)).toString());
  }
}
