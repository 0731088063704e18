/** Access control for a cluster that several teams share. */
package io.swarmd.model.access;
