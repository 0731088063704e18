/** Routes of nodes (engine sheet, 4.2). */
package io.swarmd.dockerapi.node;
