package io.swarmd.network.kernel;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Network namespaces in memory. They return what was put, and reject what a real kernel rejects. */
public final class FakeKernel implements Kernel {

  private static final Path DIRECTORY = Path.of("/run/netns");

  private final FakeNamespace own;
  private final Map<Path, FakeNamespace> others = new ConcurrentHashMap<>();
  private final Set<FakeNamespace> nameless = ConcurrentHashMap.newKeySet();

  @Override
  public KernelCapabilities capabilities() {
    return new KernelCapabilities(List.of());
  }

  public FakeKernel() {
    this(Path.of("/in-memory/own"));
  }

  /** @param own the file of the node's own namespace */
  public FakeKernel(Path own) {
    this.own = new FakeNamespace(own, closed -> false);
  }

  @Override
  public FakeNamespace own() {
    return own;
  }

  @Override
  public FakeNamespace create(String name, Map<String, String> settings) {
    FakeNamespace namespace = others.computeIfAbsent(DIRECTORY.resolve(name), file -> new FakeNamespace(file, closed -> false));
    namespace.setIfSupported(settings);
    return namespace;
  }

  @Override
  public FakeNamespace create(String name) {
    return create(name, Map.of());
  }

  @Override
  public FakeNamespace createAnonymous(Map<String, String> settings) {
    FakeNamespace namespace = new FakeNamespace(Path.of("/in-memory/nameless"), nameless::remove);
    namespace.setIfSupported(settings);
    nameless.add(namespace);
    return namespace;
  }

  @Override
  public void name(NetworkNamespace namespace, String name) {
    Path file = DIRECTORY.resolve(name);
    if (others.putIfAbsent(file, (FakeNamespace) namespace) != null) {
      throw new KernelException(file + " exists", 17);
    }
    ((FakeNamespace) namespace).moveTo(file);
    nameless.remove(namespace);
  }

  /** Returns the open namespaces without a name. */
  public Set<FakeNamespace> nameless() {
    return Set.copyOf(nameless);
  }

  @Override
  public FakeNamespace open(Path file) {
    FakeNamespace there = others.get(file);
    if (there == null) {
      throw new KernelException("cannot open " + file + ": No such file or directory", 2);
    }
    return there;
  }

  @Override
  public Set<String> names(String prefix) {
    return others.keySet().stream().map(file -> file.getFileName().toString())
        .filter(name -> name.startsWith(prefix)).collect(Collectors.toSet());
  }

  @Override
  public void delete(String name) {
    FakeNamespace gone = others.remove(DIRECTORY.resolve(name));
    if (gone != null) {
      gone.vanish();
    }
  }

  /** Returns the objects of all namespaces by name. */
  public Map<String, Set<KernelObject>> all() {
    Map<String, Set<KernelObject>> all = new TreeMap<>();
    others.forEach((file, namespace) -> all.put(file.getFileName().toString(), namespace.read()));
    return all;
  }
}
