/** Backs up the images that no registry has, and restores them when no node has them. */
package io.swarmd.backups.image;
