package io.swarmd.model.files;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.TaskSpec;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.digest.Sha256;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names one version of a directory that is too large for a config (docs/reference/compose-files/uploads.md). It reaches nodes as
 * an image, and tasks mount it as a read-only volume. Pure.
 *
 * @param pathHash identifies the directory within its project
 * @param version the beginning of its listing's digest
 */
public record Upload(String stack, String pathHash, String version) {

  /** Marks the volume. */
  public static final String LABEL = "swarmd.upload";

  private static final int PATH_HASH_LENGTH = 8;
  private static final Pattern VOLUME = Pattern.compile("(.+)_upload\\.([0-9a-f]{8})\\.([0-9a-f]{12})");
  private static final Pattern IMAGE = Pattern.compile("[a-z0-9][a-z0-9._-]*-upload\\.[0-9a-f]{8}:[0-9a-f]{12}");

  /** @param path below the project's directory */
  public static Upload of(String stack, String path, UploadListing listing) {
    return new Upload(stack, pathHash(path), listing.version());
  }

  public static String pathHash(String path) {
    return Sha256.hex(path).substring(0, PATH_HASH_LENGTH);
  }

  public static Optional<Upload> of(Mount mount) {
    if (mount.getType() != Mount.Type.VOLUME || !mount.getVolumeOptions().getLabelsOrDefault(LABEL, "").equals("true")) {
      return Optional.empty();
    }
    Matcher name = VOLUME.matcher(mount.getSource());
    return name.matches() ? Optional.of(new Upload(name.group(1), name.group(2), name.group(3))) : Optional.empty();
  }

  public static List<Upload> in(ContainerSpec container) {
    return container.getMountsList().stream().flatMap(mount -> of(mount).stream()).distinct().toList();
  }

  /** Whether an image is that of an upload. No registry has such an image, and it fits every architecture. */
  public static boolean isImage(String name) {
    return IMAGE.matcher(name).matches();
  }

  /** The name of an upload's image, from a name that an Engine lists. Podman adds a registry. */
  public static Optional<String> imageListedAs(String name) {
    return Optional.of(name.replaceFirst("^(localhost|docker\\.io/library)/", "")).filter(Upload::isImage);
  }

  public static boolean isVolume(String name) {
    return VOLUME.matcher(name).matches();
  }

  public String image() {
    return stack.toLowerCase(Locale.ROOT) + "-upload." + pathHash + ":" + version;
  }

  public String volume() {
    return stack + "_upload." + pathHash + "." + version;
  }

  /** Each node fills its own copy, so it has no home. */
  public Mount mountAt(String target) {
    Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.VOLUME).setSource(volume()).setTarget(target).setReadonly(true);
    mount.getVolumeOptionsBuilder().setNocopy(true).putLabels(LABEL, "true").putLabels(VolumeNames.LABEL, "false");
    return mount.build();
  }

  /** The spec as if its tasks ran this image, so that the rules for a service's image apply to the upload too. */
  public TaskSpec asImageOf(TaskSpec task) {
    TaskSpec.Builder spec = task.toBuilder();
    spec.getContainerBuilder().setImage(image()).clearResolvedImage();
    return spec.build();
  }
}
