/** The audit log: who changed what, and who was rejected (docs/reference/teams/audit.md, section 8). */
package io.swarmd.swarmd.audit;
