/** Removes old images from nodes whose disks fill. */
package io.swarmd.orchestrator.image;
