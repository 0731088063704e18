package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.KernelCapabilities;
import io.swarmd.network.kernel.NetworkNamespace;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/** The network namespaces of a Linux machine. Native libraries are loaded at the first call, not by the constructor. */
public final class LinuxKernel implements Kernel {

  private static final class Own {
    static final LinuxNamespace NAMESPACE = new LinuxNamespace(NamespaceFile.own());
  }

  @Override
  public KernelCapabilities capabilities() {
    return CapabilityCheck.ofThisMachine();
  }

  @Override
  public LinuxNamespace own() {
    return Own.NAMESPACE;
  }

  @Override
  public NetworkNamespace create(String name, Map<String, String> settings) {
    return NamedNamespaces.create(name, settings);
  }

  @Override
  public NetworkNamespace createAnonymous(Map<String, String> settings) {
    return NamedNamespaces.createAnonymous(settings);
  }

  @Override
  public void name(NetworkNamespace nameless, String name) {
    NamedNamespaces.name((LinuxNamespace) nameless, name);
  }

  @Override
  public NetworkNamespace open(Path file) {
    return new LinuxNamespace(NamespaceFile.open(file));
  }

  @Override
  public Set<String> names(String prefix) {
    return NamedNamespaces.names(prefix);
  }

  @Override
  public void delete(String name) {
    NamedNamespaces.delete(name);
  }
}
