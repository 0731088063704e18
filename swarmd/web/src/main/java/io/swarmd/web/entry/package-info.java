/** Which fields of each object browsers get, as JSON. Pure. */
package io.swarmd.web.entry;
