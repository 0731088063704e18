/** Orders and renews the certificates of routes (routes sheet, 4). */
package io.swarmd.ca.route;
