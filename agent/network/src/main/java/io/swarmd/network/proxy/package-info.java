/** Runs HAProxy as a proxy, and keeps it in line with the routes (docs/reference/routes.md, 2). */
package io.swarmd.network.proxy;
