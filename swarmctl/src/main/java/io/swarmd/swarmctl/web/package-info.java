/** Serves the web UI on the user's machine. */
package io.swarmd.swarmctl.web;
