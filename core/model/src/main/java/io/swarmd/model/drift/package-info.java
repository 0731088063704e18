/** Which spec a task should run, and whether it still matches (orchestration sheet, section 4). */
package io.swarmd.model.drift;
