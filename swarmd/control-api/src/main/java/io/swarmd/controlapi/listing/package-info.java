/** Lists of objects and their filters (control sheet, section 4). */
package io.swarmd.controlapi.listing;
