package io.swarmd.restic;

import java.util.regex.Pattern;

/** Recognizes the errors of a target without space, which no retry cures. restic passes on only their text. */
final class FullTarget {

  /** Those of file systems, of HTTP status 507, and of Ceph, MinIO and Backblaze. */
  private static final Pattern ERRORS = Pattern.compile("(?i)no space left on device|disk quota exceeded|insufficient storage"
      + "|\\(507\\)|QuotaExceeded|minimum free (disk|drive) threshold|storage cap exceeded");

  private FullTarget() {}

  static boolean isReportedBy(String error) {
    return ERRORS.matcher(error).find();
  }
}
