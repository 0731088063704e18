/** Starts services after their dependencies (orchestration sheet, section 20). */
package io.swarmd.orchestrator.startorder;
