/** The tasks of a slot, and which of them count (orchestration sheet, section 3). */
package io.swarmd.orchestrator.slot;
