/** Runs services on a schedule. */
package io.swarmd.orchestrator.schedule;
