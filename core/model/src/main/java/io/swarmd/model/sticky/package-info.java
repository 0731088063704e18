/** Sticky slots and local volumes, whose tasks return to the node that has their data (orchestration sheet, section 24). */
package io.swarmd.model.sticky;
