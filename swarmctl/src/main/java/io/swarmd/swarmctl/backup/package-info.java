/** The commands for backups and their targets. */
package io.swarmd.swarmctl.backup;
