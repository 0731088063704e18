/** Whether a task still matches its service's spec (orchestration sheet, section 4). */
package io.swarmd.model.drift;
