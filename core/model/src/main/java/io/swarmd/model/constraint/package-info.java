/** Placement constraints: a service's requirements for its nodes (scheduling sheet, 2.6). */
package io.swarmd.model.constraint;
