package io.swarmd.allocator.rule;

/** A resource that an object needs is not available. The caller releases what it has taken for the object so far. */
final class UnavailableException extends RuntimeException {

  private final String shortOf;

  /** @param shortOf a name from {@link Lack} */
  UnavailableException(String shortOf, String reason) {
    super(reason, null, false, false);
    this.shortOf = shortOf;
  }

  String shortOf() {
    return shortOf;
  }
}
