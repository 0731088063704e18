/** Services that start after others (orchestration sheet, section 20). */
package io.swarmd.orchestrator.startorder;
