/** Places the tasks of sticky slots (orchestration sheet, 24.3 and 24.4). */
package io.swarmd.scheduler.sticky;
