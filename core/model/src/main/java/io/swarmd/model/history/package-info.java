/** The versions of a service: their history, their differences, and rollback to one of them. */
package io.swarmd.model.history;
