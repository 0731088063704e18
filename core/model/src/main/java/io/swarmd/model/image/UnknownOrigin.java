package io.swarmd.model.image;

import io.swarmd.api.v1.ImageDescription;

/** The rule for images of an Engine that cannot tell a build from a pull (docs/reference/dispatch/images.md, 13.8). Pure. */
public final class UnknownOrigin {

  private UnknownOrigin() {}

  /** Whether the image comes before the registry's of that name, unless the registry knows its digest. */
  public static boolean mayBeOwnBuild(String reference, ImageDescription image) {
    ImageName name = ImageName.of(reference);
    return image.getOriginUnknown() && !image.getTaggedBySwarmd() && name.isPlain() && !name.hasDigest();
  }
}
