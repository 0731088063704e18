/** Docker Engines: the features of their versions, and requests to them (docs/reference/dispatch/agent.md, 5.2). */
package io.swarmd.model.engine;
