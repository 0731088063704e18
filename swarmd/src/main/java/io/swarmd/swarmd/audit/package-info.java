/** The audit log: who changed what, and who was refused (teams sheet, section 8). */
package io.swarmd.swarmd.audit;
