// The live items that the manager sends, and lookups in them.

import {byName} from './format.js';

/** @import {ClusterVolume, Level, Named, Network, Service, Status, SwarmNode, Task} from './types.js' */

export const swarm = {
  /**
   * @type {Map<string, {host?: string, trouble?: string, leader?: string, unreachable?: string[], login?: boolean,
   *   losses?: {node: string, lasting?: boolean, effects: string[]}[], lossNote?: string}>}
   */
  swarm: new Map(),
  /** @type {Map<string, SwarmNode>} */ nodes: new Map(),
  /** @type {Map<string, Service>} */ services: new Map(),
  /** @type {Map<string, Task>} */ tasks: new Map(),
  /** @type {Map<string, Network>} */ networks: new Map(),
  /** @type {Map<string, Named>} */ secrets: new Map(),
  /** @type {Map<string, Named>} */ configs: new Map(),
  /** @type {Map<string, ClusterVolume>} */ volumes: new Map(),
  /** @type {Map<string, Status>} */ statuses: new Map(),
};

/** @type {Level[]} worst first */
const LEVELS = ['critical', 'warning', 'unknown', 'progress', 'ok', 'idle'];

/** @type {ReturnType<typeof createIndex> | undefined} */
let cachedIndex;

/**
 * @param {Partial<Record<string, Record<string, any>>>} message items by kind and id; null removes one
 * @param {boolean} isWhole
 */
export function applyMessage(message, isWhole) {
  for (const [kind, items] of Object.entries(swarm)) {
    if (isWhole) {
      items.clear();
    }
    for (const [id, item] of Object.entries(message[kind] ?? {})) {
      if (item === null) {
        items.delete(id);
      } else {
        items.set(id, {...item, id});
      }
    }
  }
  cachedIndex = undefined;
}

function createIndex() {
  const services = [...swarm.services.values()].sort(byName);
  return {
    services,
    nodes: [...swarm.nodes.values()].sort(byName),
    stacks: Map.groupBy(services.filter(service => service.stack), service => service.stack ?? ''),
    tasksByService: Map.groupBy(swarm.tasks.values(), task => task.service),
    tasksByNode: Map.groupBy(swarm.tasks.values(), task => task.node),
    statuses: Map.groupBy(swarm.statuses.values(), status => `${status.kind} ${status.name}`),
  };
}

export function index() {
  return cachedIndex ??= createIndex();
}

/**
 * Returns facts from the manager about itself and this page.
 *
 * @param {'page' | 'link' | 'managers' | 'status'} name
 */
export function fact(name) {
  return swarm.swarm.get(name) ?? {};
}

export function isLoaded() {
  return swarm.swarm.has('link') && swarm.nodes.size > 0;
}

/**
 * @template {Named} T
 * @param {Map<string, T>} items
 * @param {string} nameOrId
 */
export function findNamed(items, nameOrId) {
  return items.get(nameOrId) ?? [...items.values()].find(item => item.name === nameOrId);
}

/**
 * @param {string} kind
 * @param {{name: string, id?: string}} of nodes and routes can share a name
 * @returns {Status}
 */
export function statusOf(kind, {name, id}) {
  return index().statuses.get(`${kind} ${name}`)?.find(status => !id || status.object === id)
    ?? {kind, name, state: 'Unknown', level: 'unknown'};
}

/** @param {{level: Level}} status */
export function severityRank(status) {
  return LEVELS.indexOf(status.level);
}

/** @param {{level: Level}} status */
export function isProblem(status) {
  return status.level === 'critical' || status.level === 'warning';
}

/** Worst first, and a cause before its effects. A stack only repeats the problems of its parts. */
export function problems() {
  return [...swarm.statuses.values()].filter(status => isProblem(status) && status.kind !== 'stack')
    .sort((one, other) => (one.rank ?? 0) - (other.rank ?? 0));
}
