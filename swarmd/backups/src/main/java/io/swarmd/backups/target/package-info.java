/** The calls for the targets of backups, and for backups of volumes. */
package io.swarmd.backups.target;
