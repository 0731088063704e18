/** The managers' side of backups. */
package io.swarmd.backups;
