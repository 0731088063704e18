package io.swarmd.store.contract;

import io.swarmd.loop.Environment;
import io.swarmd.store.ReplicatedLog;
import java.util.function.BooleanSupplier;

/** The members of a replicated log, simulated or real, as the contract test controls them. */
public interface LogCluster extends AutoCloseable {

  Environment environment();

  int size();

  /** The current log of a member; the test starts it. */
  ReplicatedLog log(int member);

  /** All logs are started: elects a leader, if the cluster does not do so by itself. */
  void begin();

  /**
   * Takes leadership from the member, which keeps running. A leader is elected again: the same member if {@code regain} is set
   * and the cluster can arrange it.
   */
  void loseLeadership(int member, boolean regain);

  /** Stops the member as a crash would; {@link #log} then returns its next log, with what was on disk. */
  void crash(int member);

  /** Waits until the condition holds; fails with this text after a timeout. */
  void await(String what, BooleanSupplier condition);

  @Override
  void close();
}
