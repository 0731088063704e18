/** What the store says about the backups of volumes and directories. */
package io.swarmd.store.backup;
