/** Changes that users can make in the web UI, if the manager's settings allow them. */
package io.swarmd.web.change;
