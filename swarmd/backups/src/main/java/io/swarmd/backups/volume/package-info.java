/** Scheduled backups and restores of volumes. */
package io.swarmd.backups.volume;
