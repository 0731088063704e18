package io.swarmd.testtools;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Measures work by the memory that it allocates. Unlike time, that does not depend on the machine's load. */
public final class Allocation {

  private Allocation() {}

  /** Runs the work twice and counts the second run, as the first one loads classes. */
  public static long bytesOf(Runnable work) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    work.run();
    long before = threads.getCurrentThreadAllocatedBytes();
    work.run();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
