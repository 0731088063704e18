/** Secrets and configs (control sheet, sections 10 and 11). */
package io.swarmd.controlapi.dependency;
