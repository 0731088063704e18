/** Presents the managers' statuses. */
package io.swarmd.swarmctl.status;
