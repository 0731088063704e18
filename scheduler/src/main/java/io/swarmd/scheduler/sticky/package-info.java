/** Places the tasks of sticky slots (docs/reference/orchestration/sticky-slots-and-volume-homes.md, 24.3 and 24.4). */
package io.swarmd.scheduler.sticky;
