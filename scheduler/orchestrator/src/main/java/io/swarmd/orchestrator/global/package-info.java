/** Global services: one task on every eligible node (orchestration sheet, section 6). */
package io.swarmd.orchestrator.global;
