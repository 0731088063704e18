/** Passes the files of backups on to the node that has a target's folder. */
package io.swarmd.backups;
