/** Whether and when a task that ended is replaced (orchestration sheet, section 9). */
package io.swarmd.model.restart;
