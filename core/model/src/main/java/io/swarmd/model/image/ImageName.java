package io.swarmd.model.image;

/**
 * A fully qualified image name, so that {@code nginx} and {@code docker.io/library/nginx:latest} are equal.
 *
 * @param host the registry; {@code docker.io} for Docker Hub
 * @param path the repository at the registry
 * @param tag empty if there is only a digest
 * @param digest empty if there is none
 */
public record ImageName(String host, String path, String tag, String digest) {

  private static final String DOCKER_HUB = "docker.io";

  public static ImageName of(String text) {
    int at = text.indexOf('@');
    String named = at < 0 ? text : text.substring(0, at);
    String digest = at < 0 ? "" : text.substring(at + 1);
    int colon = named.indexOf(':', named.lastIndexOf('/') + 1);
    String repository = colon < 0 ? named : named.substring(0, colon);
    String tag = colon >= 0 ? named.substring(colon + 1) : digest.isEmpty() ? "latest" : "";
    int slash = repository.indexOf('/');
    String first = slash < 0 ? "" : repository.substring(0, slash);
    if (!isHost(first)) {
      return new ImageName(DOCKER_HUB, slash < 0 ? "library/" + repository : repository, tag, digest);
    }
    String path = repository.substring(slash + 1);
    String host = host(first);
    return new ImageName(host, host.equals(DOCKER_HUB) && path.indexOf('/') < 0 ? "library/" + path : path, tag, digest);
  }

  /** The text before the first slash is a registry if it has a dot or a port, or is localhost. */
  private static boolean isHost(String text) {
    return text.indexOf('.') >= 0 || text.indexOf(':') >= 0 || text.equals("localhost");
  }

  /** Normalizes any form of a registry address to the name used in image references. */
  public static String host(String address) {
    String host = address.strip().replaceFirst("^https?://", "").replaceFirst("/.*$", "");
    return host.isEmpty() || host.equals("index.docker.io") || host.equals("registry-1.docker.io") ? DOCKER_HUB : host;
  }

  /** Whether the name has neither a registry nor an owner, so that users cannot push to it. */
  public boolean isPlain() {
    return host.equals(DOCKER_HUB) && path.startsWith("library/");
  }

  public boolean hasDigest() {
    return !digest.isEmpty();
  }

  public boolean isOfRepository(ImageName other) {
    return host.equals(other.host) && path.equals(other.path);
  }

  /** Whether this is the other name with a digest added. */
  public boolean isPinnedVersionOf(ImageName other) {
    return hasDigest() && withoutDigest().equals(other);
  }

  /** The same image, whatever its digest. */
  public ImageName withoutDigest() {
    return new ImageName(host, path, tag, "");
  }
}
