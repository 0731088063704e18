package io.swarmd.stacks.verify;

import io.swarmd.api.v1.DeployFailure;

/** The state of one service of a deploy. */
public sealed interface Verdict {

  record Ready() implements Verdict {}

  /** @param message empty if the states of its tasks say it all */
  record Waiting(String message) implements Verdict {}

  record Failed(DeployFailure failure) implements Verdict {}
}
