/** Replicated services: a given number of tasks in numbered slots (orchestration sheet, section 5). */
package io.swarmd.orchestrator.replicated;
