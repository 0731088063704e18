/** The reasons in errors and statuses that code branches on. */
package io.swarmd.model.reason;
