/** The rules by which tasks move between nodes, shared by the orchestrator and by plans. */
package io.swarmd.store.move;
