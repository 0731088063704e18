package io.swarmd.history.segment;

/** A 64-bit FNV-1a hash, which is the same in every process. Pure. */
public final class Fingerprint {

  private static final long OFFSET_BASIS = 0xcbf29ce484222325L;
  private static final long PRIME = 0x100000001b3L;

  private Fingerprint() {}

  public static long of(Object... parts) {
    long hash = OFFSET_BASIS;
    for (Object part : parts) {
      String text = part.toString();
      for (int i = 0; i < text.length(); i++) {
        hash = (hash ^ text.charAt(i)) * PRIME;
      }
      hash *= PRIME;
    }
    return hash;
  }
}
