/** Backs volumes up by their schedules, and restores them. */
package io.swarmd.backups.volume;
