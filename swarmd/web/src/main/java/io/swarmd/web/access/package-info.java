/** Decides who may use the web UI: by machine, password or certificate. */
package io.swarmd.web.access;
