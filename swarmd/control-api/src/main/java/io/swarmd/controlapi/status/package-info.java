/** The rules by which managers judge services, nodes and volumes. Pure. */
package io.swarmd.controlapi.status;
