/** The calls for problems and the webhook. */
package io.swarmd.controlapi.problem;
