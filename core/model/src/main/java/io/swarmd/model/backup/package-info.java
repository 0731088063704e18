/** Targets of backups, and the backups of volumes. */
package io.swarmd.model.backup;
