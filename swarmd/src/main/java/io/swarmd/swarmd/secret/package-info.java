/** Finds and calls the secret drivers on a manager's machine. */
package io.swarmd.swarmd.secret;
