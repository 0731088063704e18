package io.swarmd.agent.exec;

/** A task did not start because its node can start no container at all. */
public final class RuntimeFailure extends RuntimeException {

  public RuntimeFailure(RuntimeException refusal) {
    super(refusal.getMessage(), refusal);
  }
}
