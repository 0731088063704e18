/** Replaces tasks that ended or lost their node, after the restart delay (orchestration sheet, section 9). */
package io.swarmd.orchestrator.restart;
