/** The restic repositories that backups are stored in. */
package io.swarmd.backups.target;
