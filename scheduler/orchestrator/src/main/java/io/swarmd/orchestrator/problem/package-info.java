/** Sends problems to the webhook. */
package io.swarmd.orchestrator.problem;
