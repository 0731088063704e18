/** The states and next steps of statuses, and the rules that nodes and the dispatcher need (docs/operate/status.md). */
package io.swarmd.model.status;
