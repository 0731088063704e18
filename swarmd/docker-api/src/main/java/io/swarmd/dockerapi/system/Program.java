package io.swarmd.dockerapi.system;

/**
 * Facts about this program and its machine.
 *
 * @param version of swarmd
 * @param isNamed whether the host name was configured and is not the machine's own
 * @param architecture as the kernel calls it, such as x86_64
 * @param memoryBytes of the machine
 * @param stateDirectory where the node stores its data
 */
public record Program(String version, String hostname, boolean isNamed, String architecture, String kernel,
    String operatingSystem, int processors, long memoryBytes, String stateDirectory) {

  /** For a node that uses the machine's own host name. */
  public Program(String version, String hostname, String architecture, String kernel, String operatingSystem, int processors,
      long memoryBytes, String stateDirectory) {
    this(version, hostname, false, architecture, kernel, operatingSystem, processors, memoryBytes, stateDirectory);
  }

  /** Returns the architecture as Go and images call it. */
  String imageArchitecture() {
    return switch (architecture) {
      case "x86_64", "amd64" -> "amd64";
      case "aarch64" -> "arm64";
      default -> architecture;
    };
  }
}
