/** Keeps the nodes of slots that keep their data (orchestration sheet, 24.2 and 24.4). */
package io.swarmd.orchestrator.sticky;
