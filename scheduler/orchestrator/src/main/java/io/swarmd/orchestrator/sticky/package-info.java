/** Maintains the home nodes of sticky slots (docs/reference/orchestration/sticky-slots-and-volume-homes.md, 24.2 and 24.4). */
package io.swarmd.orchestrator.sticky;
