/** Published ports: numbers, identities and conflicts (scheduling sheet, 3.8). */
package io.swarmd.model.port;
