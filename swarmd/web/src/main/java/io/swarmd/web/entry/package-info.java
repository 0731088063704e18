/** Converts objects to the JSON that browsers get. Pure. */
package io.swarmd.web.entry;
