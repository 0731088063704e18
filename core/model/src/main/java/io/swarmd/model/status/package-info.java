/** The rules for the status of each object (docs/operate/status.md). */
package io.swarmd.model.status;
