/** Runs HAProxy as a door, and keeps it in line with the routes (routes sheet, 2). */
package io.swarmd.network.door;
