/** Places the tasks of slots that keep their data (orchestration sheet, 24.3 and 24.4). */
package io.swarmd.scheduler.sticky;
