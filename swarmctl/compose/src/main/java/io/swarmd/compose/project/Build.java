package io.swarmd.compose.project;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The build settings of a service's image.
 *
 * @param context a directory, or an address
 * @param args those without a value are left out
 * @param ssh an id with its path; the default one has none
 */
public record Build(
    String context,
    Optional<String> dockerfile,
    Optional<String> dockerfileInline,
    Map<String, String> args,
    Optional<String> target,
    Map<String, String> additionalContexts,
    List<String> tags,
    List<String> platforms,
    Map<String, String> labels,
    List<String> cacheFrom,
    List<String> cacheTo,
    boolean noCache,
    List<String> noCacheFilter,
    boolean pull,
    Optional<String> network,
    List<String> extraHosts,
    List<Storage.FileMount> secrets,
    Map<String, Optional<String>> ssh,
    Optional<Long> shmSize,
    List<String> entitlements,
    boolean privileged,
    Optional<String> provenance,
    Optional<String> sbom,
    Optional<String> isolation) {

  static Build read(Attributes build) {
    return new Build(
        build.text("context").orElseThrow(),
        build.text("dockerfile"),
        build.text("dockerfile_inline"),
        build.map("args"),
        build.text("target"),
        build.map("additional_contexts"),
        build.texts("tags"),
        build.texts("platforms"),
        build.map("labels"),
        build.texts("cache_from"),
        build.texts("cache_to"),
        build.flag("no_cache"),
        build.texts("no_cache_filter"),
        build.flag("pull"),
        build.text("network"),
        build.texts("extra_hosts"),
        build.objects("secrets", Storage.FileMount::read),
        build.variables("ssh"),
        build.bytes("shm_size"),
        build.texts("entitlements"),
        build.flag("privileged"),
        build.text("provenance"),
        build.text("sbom"),
        build.text("isolation"));
  }
}
