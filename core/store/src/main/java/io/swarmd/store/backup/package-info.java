/** Finds targets of backups, and what volumes ask for. */
package io.swarmd.store.backup;
