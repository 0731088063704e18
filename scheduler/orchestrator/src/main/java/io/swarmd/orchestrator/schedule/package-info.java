/** Runs services by their schedules. */
package io.swarmd.orchestrator.schedule;
