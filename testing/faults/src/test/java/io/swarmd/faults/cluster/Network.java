package io.swarmd.faults.cluster;

import java.util.List;

/** The network between the managers, with its faults. */
public interface Network extends AutoCloseable {

  /** The direction in which a manager's packets are dropped. */
  enum Way { IN, OUT }

  /** The command prefix that runs a program on the host of this manager. */
  List<String> inside(int manager);

  String address(int manager);

  /** Whether connections can be cut. */
  boolean canBeCut();

  /** Takes the manager's link down. */
  void unplug(int manager);

  void plug(int manager);

  /** Silently drops all packets in one direction. */
  void drop(int manager, Way way);

  /** Drops all packets between two managers. */
  void dropBetween(int manager, int other);

  /** Removes all faults of the manager's network. */
  void repair(int manager);

  @Override
  void close();
}
