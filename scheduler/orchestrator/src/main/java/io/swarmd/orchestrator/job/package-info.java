/** Jobs: tasks that run to completion, in a given number or one on every node (orchestration sheet, section 7). */
package io.swarmd.orchestrator.job;
