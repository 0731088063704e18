/** Decides which fields of stored objects may leave a manager. */
package io.swarmd.model.visibility;
