/** Tasks (control sheet, section 6). */
package io.swarmd.controlapi.task;
