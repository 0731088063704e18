package io.swarmd.model.engine;

import java.util.regex.Pattern;

/**
 * The options of a tmpfs mount that have no field of their own. None gives a task more rights, so {@code suid} and {@code dev}
 * are not among them. A stock Engine takes only {@code exec} and {@code noexec}.
 */
public final class TmpfsOption {

  public static final String KNOWN = "exec, noexec, uid, gid, nr_inodes, noatime and a size in %";

  private static final Pattern OPTION =
      Pattern.compile("(no)?exec|[ug]id=\\d{1,10}|nr_inodes=\\d{1,10}[kmg]?|noatime|size=([1-9]\\d?|100)%");

  private TmpfsOption() {}

  /** Whether an agent passes an option such as {@code uid=1000} to its Engine. */
  public static boolean isKnown(String option) {
    return OPTION.matcher(option).matches();
  }
}
