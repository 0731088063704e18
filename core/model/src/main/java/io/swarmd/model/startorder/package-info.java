/** Services that wait for others before they start (orchestration sheet, section 20). */
package io.swarmd.model.startorder;
