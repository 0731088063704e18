/** Deletes tasks that are no longer needed (orchestration sheet, section 12). */
package io.swarmd.orchestrator.reaper;
