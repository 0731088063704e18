/** Resources of nodes and reservations of tasks: CPU, memory and generic resources (scheduling sheet, 2.5). */
package io.swarmd.model.resource;
