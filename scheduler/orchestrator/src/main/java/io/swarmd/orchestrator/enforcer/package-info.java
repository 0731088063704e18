/** Removes tasks from nodes that no longer meet their requirements (orchestration sheet, section 13). */
package io.swarmd.orchestrator.enforcer;
