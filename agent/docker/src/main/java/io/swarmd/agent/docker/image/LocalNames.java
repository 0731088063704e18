package io.swarmd.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.agent.docker.request.ImageReference;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.model.image.ImageName;
import java.util.Optional;

/**
 * Tags the images of tasks in the local Engine, which cannot assign a digest to an image (docs/reference/dispatch/images.md,
 * 13.5). Other services follow tags, and anybody may write any tag before a digest. So a spec alone never gives an image its tag.
 * Thread-safe.
 */
final class LocalNames {

  private static final int SHORT_ID = 12;
  /** A tag has 128 characters at most, with the id. */
  private static final int MAX_TAG_PREFIX = 100;

  private final EngineImages images;
  private final OwnTags ownTags;

  LocalNames(EngineImages images, OwnTags ownTags) {
    this.images = images;
    this.ownTags = ownTags;
  }

  /** Whether the reference is a tag that swarmd has set. It is read under the lock, because a task may be moving it. */
  synchronized boolean isOwnTag(String reference) {
    return !reference.contains("sha256:") && ownTags.has(reference)
        && images.find(reference).filter(image -> ownTags.isOwn(reference, EngineImages.id(image))).isPresent();
  }

  /**
   * Returns a current name of the image.
   *
   * @param offered the source node's description; empty if the image was already local
   * @param hasArrived whether the image is new on this node
   */
  synchronized String assign(String id, ImageReference wanted, Optional<ImageDescription> offered, boolean hasArrived) {
    String tag = ImageName.of(wanted.text()).tag();
    String plain = wanted.repository() + ":" + tag;
    Optional<JsonNode> holder = tag.isEmpty() ? Optional.empty() : images.inspect(plain);
    if (holder.map(EngineImages::id).filter(id::equals).isPresent()) {
      return plain;
    }
    boolean getsTag = !tag.isEmpty() && offered.filter(image -> hasName(image, plain)).isPresent()
        && (holder.isEmpty() || hasArrived && ownTags.isOwn(plain, EngineImages.id(holder.get()))
            || isLikePull(wanted, offered.get(), holder.get()));
    String given = getsTag ? tag : tagWithId(tag, id);
    images.name(id, wanted.repository(), given);
    if (getsTag) {
      ownTags.add(plain, id);
    }
    return wanted.repository() + ":" + given;
  }

  private static boolean hasName(ImageDescription image, String name) {
    return image.getNamesList().stream().map(ImageName::of).anyMatch(ImageName.of(name)::equals);
  }

  /** For a tag that managers could not resolve, one node pulls for all. */
  private boolean isLikePull(ImageReference wanted, ImageDescription offered, JsonNode holder) {
    return !wanted.isPinned() && offered.getFromRegistry() && !offered.getOriginUnknown()
        && images.isFromRegistry(wanted.text(), holder) && !images.isOfUnknownOrigin(holder);
  }

  /** With the word sha256 in it, this is not mistaken for a tag that ends in a commit's hash. */
  private static String tagWithId(String tag, String id) {
    String hex = id.substring(id.indexOf(':') + 1);
    return (tag.isEmpty() ? "" : tag.substring(0, Math.min(tag.length(), MAX_TAG_PREFIX)) + "-") + "sha256-"
        + hex.substring(0, SHORT_ID);
  }
}
