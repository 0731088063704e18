package io.swarmd.simulation.data;

/** What a run can switch off, to show that the checks notice. */
enum Protection {
  /** Nodes compare stamps with claims. */
  IDENTITY,
  /** A restored swarm asks its nodes before it trusts a home. */
  VERIFICATION,
  /** Managers refuse a second database server on a volume. */
  SINGLE_WRITER,
  /** Managers preserve generated mounts. */
  GENERATED_MOUNTS,
  /** Only its node ends a restore. */
  NODE_ENDS_RUN,
  /** Retention stays within one swarm and identity. */
  RETENTION_SCOPE,
  /** A backup that has shrunk expires nothing. */
  SHRINK_GUARD
}
