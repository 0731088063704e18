/** The calls that list, pin, move and delete data, and the checks of service writes. */
package io.swarmd.controlapi.data;
