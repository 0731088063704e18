/** Problem detection for the web UI and the webhook. */
package io.swarmd.model.problem;
