/** Maintains the home nodes of sticky slots (orchestration sheet, 24.2 and 24.4). */
package io.swarmd.orchestrator.sticky;
