/**
 * Sticky slots and local volumes, whose tasks return to the node that has their data
 * (docs/reference/orchestration/sticky-slots-and-volume-homes.md, section 24).
 */
package io.swarmd.model.sticky;
