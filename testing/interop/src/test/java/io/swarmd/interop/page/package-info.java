/** The web UI in a real browser. */
package io.swarmd.interop.page;
