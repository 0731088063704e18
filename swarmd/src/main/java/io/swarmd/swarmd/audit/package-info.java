/** The audit log: who changed what, and who was rejected (teams sheet, section 8). */
package io.swarmd.swarmd.audit;
