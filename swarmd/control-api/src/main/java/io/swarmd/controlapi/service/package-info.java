/** Services, and the validation of their specs (control sheet, section 7). */
package io.swarmd.controlapi.service;
