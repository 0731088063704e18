/** Networks (control sheet, section 8). */
package io.swarmd.controlapi.network;
