/** Who may do what in a cluster that several teams share. */
package io.swarmd.model.access;
