package io.swarmd.stacks.verify;

import io.swarmd.api.v1.DeployFailure;

/** Whether one service of a deploy is ready, is waiting or has failed. */
public sealed interface Verdict {

  record Ready() implements Verdict {}

  /** @param message empty if the states of its tasks say it all */
  record Waiting(String message) implements Verdict {}

  record Failed(DeployFailure failure) implements Verdict {}
}
