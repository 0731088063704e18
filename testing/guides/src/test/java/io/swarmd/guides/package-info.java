/** Runs the commands in the pages under {@code docs/} and compares their output with the pages. */
package io.swarmd.guides;
