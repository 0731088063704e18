/** Secrets that are more than a file in a task. */
package io.swarmd.model.secret;
