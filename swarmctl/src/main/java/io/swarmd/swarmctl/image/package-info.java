/** The commands for images on all nodes (docs/reference/control/swarmctl.md, 18.9). */
package io.swarmd.swarmctl.image;
