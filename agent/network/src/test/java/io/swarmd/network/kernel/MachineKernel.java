package io.swarmd.network.kernel;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/** The kernel as seen by a process on one machine. */
public record MachineKernel(NetworkNamespace own, Kernel kernel) implements Kernel {

  @Override
  public KernelCapabilities capabilities() {
    return kernel.capabilities();
  }

  @Override
  public NetworkNamespace create(String name, Map<String, String> settings) {
    return kernel.create(name, settings);
  }

  @Override
  public NetworkNamespace createAnonymous(Map<String, String> settings) {
    return kernel.createAnonymous(settings);
  }

  @Override
  public void name(NetworkNamespace nameless, String name) {
    kernel.name(nameless, name);
  }

  @Override
  public NetworkNamespace open(Path file) {
    return kernel.open(file);
  }

  @Override
  public Set<String> names(String prefix) {
    return kernel.names(prefix);
  }

  @Override
  public void delete(String name) {
    kernel.delete(name);
  }
}
