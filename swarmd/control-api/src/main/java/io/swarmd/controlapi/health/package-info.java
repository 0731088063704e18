/** The health check of a manager's parts (control sheet, section 16). */
package io.swarmd.controlapi.health;
