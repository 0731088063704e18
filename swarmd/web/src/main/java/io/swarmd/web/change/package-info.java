/** Changes that users can make on the page, if the manager's settings allow them. */
package io.swarmd.web.change;
