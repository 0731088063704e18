/** The versions of a service: what they were, how they differ, and the way back to one. */
package io.swarmd.model.history;
