package io.swarmd.network.kernel.linux;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.KernelCapabilities;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.PolicyRule;
import io.swarmd.network.kernel.Vxlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tests all kernel features that overlay networks need, in a temporary namespace. */
final class CapabilityCheck {

  private static final IpAddress TEST_ADDRESS = IpAddress.parse("192.0.2.1").orElseThrow();
  private static final Vxlan VXLAN = new Vxlan("vx0", 1, 4789, TEST_ADDRESS, 1450);
  private static final String RULES = """
      table ip trial {
        chain out {
          type nat hook output priority -100;
          ct mark set 1 dnat to numgen random mod 2 map { 0 : 192.0.2.1, 1 : 192.0.2.2 }
        }
        chain in {
          type filter hook prerouting priority -300;
          ct original zone set 1
        }
      }
      """;

  private final List<String> missing = new ArrayList<>();

  private CapabilityCheck() {}

  static KernelCapabilities ofThisMachine() {
    if (!System.getProperty("os.name").equals("Linux")) {
      return new KernelCapabilities(List.of("networks between nodes require Linux"));
    }
    CapabilityCheck trial = new CapabilityCheck();
    try (LinuxNamespace namespace = NamedNamespaces.createAnonymous(Map.of())) {
      NamedNamespaces.shareDirectory();
      trial.run(new LinuxKernel().own(), namespace);
      return new KernelCapabilities(List.copyOf(trial.missing));
    } catch (KernelException rejection) {
      return new KernelCapabilities(List.of(message("network namespaces", rejection)));
    }
  }

  private void run(LinuxNamespace own, LinuxNamespace namespace) {
    attempt("interfaces", own::requirePermission);
    attempt("VXLAN", () -> namespace.addVxlan(VXLAN, namespace));
    attempt("bridges", () -> namespace.addBridge("br0"));
    attempt("pairs of interfaces (veth)", () -> namespace.addVeth("veth0", namespace, "veth1", VXLAN.mtu()));
    attempt("policy routing", () -> namespace.change(List.of(), List.of(new PolicyRule(false, 1, "br0", 1, 1, 1))));
    attempt("nftables with address translation", () -> namespace.filter(RULES));
    attempt("a list of tracked connections", namespace::trackedDestinations);
  }

  private void attempt(String feature, Runnable attempt) {
    try {
      attempt.run();
    } catch (KernelException rejection) {
      missing.add(message(feature, rejection));
    }
  }

  private static String message(String feature, KernelException rejection) {
    return switch (rejection.errno()) {
      case Errno.EPERM, Errno.EACCES -> "this process may not create " + feature + ": run swarmd as root";
      case Errno.EOPNOTSUPP, Errno.EPROTONOSUPPORT -> "the kernel has no " + feature;
      default -> rejection.getMessage();
    };
  }
}
