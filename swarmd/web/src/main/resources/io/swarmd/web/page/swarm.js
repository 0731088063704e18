// The state of the swarm: tables of items by id.

const KINDS = ['swarm', 'nodes', 'services', 'tasks', 'networks', 'secrets', 'configs', 'volumes', 'events', 'problems'];

export const swarm = Object.fromEntries(KINDS.map(kind => [kind, new Map()]));

/** Applies a message with everything or with changes; null removes an item. */
export function take(message, isWhole) {
  for (const kind of KINDS) {
    const table = swarm[kind];
    if (isWhole) {
      table.clear();
    }
    for (const [id, thing] of Object.entries(message[kind] ?? {})) {
      if (thing === null) {
        table.delete(id);
      } else {
        thing.id = id;
        table.set(id, thing);
      }
    }
  }
}

/** Returns facts from the manager about itself and this page. */
export function fact(name) {
  return swarm.swarm.get(name) ?? {};
}

/** Whether the swarm is loaded. */
export function isKnown() {
  return swarm.swarm.has('link') && swarm.nodes.size > 0;
}
