// Computes the tasks of nodes and services, and their states.

import {assign} from './colors.js';
import {swarm} from './swarm.js';
import {byName} from './words.js';

const NONE = Object.freeze([]);

const NOT_ENDED = new Set(['assigned', 'accepted', 'preparing', 'ready', 'starting', 'running']);

/** Returns tasks that are on their node, or should be. */
const ON_NODE = new Set([...NOT_ENDED, 'failed', 'rejected', 'orphaned']);

export const facts = {byNode: new Map(), byService: new Map(), standing: new Map(), colors: new Map(), nodes: [], services: []};

function push(map, key, task) {
  const tasks = map.get(key);
  if (tasks) {
    tasks.push(task);
  } else {
    map.set(key, [task]);
  }
}

export function isDown(node) {
  return !node || node.state === 'down';
}

/** Returns the versions of swarmd that the nodes run, the newest first. */
function versions(nodes) {
  const releases = new Map(nodes.filter(node => node.version).map(node => [node.version, node.release]));
  return [...releases.keys()].sort((one, other) =>
    releases.get(other) - releases.get(one) || other.localeCompare(one, 'en', {numeric: true}));
}

export function runs(task) {
  return task.state === 'running' && !task.ends && !isDown(swarm.nodes.get(task.node));
}

/** Whether a task had not ended when its node went down. Nobody knows what it does now. */
function isOutOfReach(task) {
  return NOT_ENDED.has(task.state) && swarm.nodes.get(task.node)?.state === 'down';
}

/** Returns a task's state in a word. */
export function state(task) {
  if (isOutOfReach(task)) {
    return 'unknown';
  }
  return task.ends && task.state === 'running' ? 'stopping' : task.state;
}

/** Returns what went wrong with a task. */
export function message(task) {
  if (isOutOfReach(task)) {
    return 'its node is down';
  }
  return [task.error, task.exit ? `exit code ${task.exit}` : ''].filter(text => text && !task.error?.includes('exit code'))
    .join(', ') || task.error || '';
}

/** Returns what a task is in the updates of its service: serving, canary, next or kept. */
export function role(task) {
  const service = swarm.services.get(task.service);
  if (!service || task.ends) {
    return 'serving';
  }
  if (task.set !== service.servingSet) {
    return task.set && task.set === service.nextSet ? 'next' : 'kept';
  }
  const isCanary = service.canaries?.includes(String(task.slot ?? task.node)) && task.version >= service.trialVersion;
  return isCanary ? 'canary' : 'serving';
}

/** Counts a service's tasks by state, and how many it should have; lost ones are on nodes that are down. */
function standing(service, tasks) {
  const sum = {running: 0, lost: 0, waiting: 0, starting: 0, failing: 0, done: 0, renewed: 0};
  for (const task of tasks) {
    if (task.ends || task.set !== service.servingSet) {
      continue;
    }
    if (runs(task)) {
      sum.running++;
      sum.renewed += task.version === service.version ? 1 : 0;
      continue;
    }
    if (task.state === 'complete' || task.state === 'running') {
      sum[task.state === 'running' ? 'lost' : 'done']++;
      continue;
    }
    if (task.state === 'new' || task.state === 'pending') {
      sum.waiting++;
    } else if (['failed', 'rejected', 'orphaned'].includes(task.state)) {
      sum.failing++;
    } else {
      sum.starting++;
    }
  }
  sum.isJob = service.mode.endsWith('job');
  sum.wanted = service.mode === 'replicated' ? service.replicas ?? 0
    : service.mode === 'replicated-job' ? service.completions ?? 0
      : sum.running + sum.lost + sum.waiting + sum.starting + sum.failing + (sum.isJob ? sum.done : 0);
  sum.reached = sum.isJob ? sum.done : sum.running;
  // Tasks on a node that is down count as that node's problem while others run. A job is short of tasks only when none runs.
  sum.isShort = sum.isJob ? sum.done < sum.wanted && sum.running + sum.starting === 0
    : sum.running === 0 ? sum.wanted > 0 : sum.running + sum.lost < sum.wanted;
  return sum;
}

/** Has to run after each change, before anything is shown. */
export function find() {
  facts.byNode = new Map();
  facts.byService = new Map();
  for (const task of swarm.tasks.values()) {
    push(facts.byService, task.service, task);
    if (task.node && ON_NODE.has(task.state)) {
      push(facts.byNode, task.node, task);
    }
  }
  facts.nodes = [...swarm.nodes.values()].sort(byName);
  facts.mixedVersions = versions(facts.nodes).length > 1;
  facts.services = [...swarm.services.values()].sort(byName);
  facts.colors = assign(facts.services);
  facts.standing = new Map(facts.services.map(service => [service.id, standing(service, tasksOf(service.id))]));
  const order = new Map(facts.services.map((service, at) => [service.id, at]));
  for (const tasks of facts.byNode.values()) {
    tasks.sort((one, other) => (order.get(one.service) ?? -1) - (order.get(other.service) ?? -1)
      || (one.slot ?? 0) - (other.slot ?? 0) || (one.id < other.id ? -1 : 1));
  }
}

export function tasksOf(serviceId) {
  return facts.byService.get(serviceId) ?? NONE;
}

export function tasksOn(nodeId) {
  return facts.byNode.get(nodeId) ?? NONE;
}

export function nodeName(id) {
  return swarm.nodes.get(id)?.name ?? id ?? '';
}

export function serviceName(id) {
  return swarm.services.get(id)?.name ?? 'a removed service';
}

/** Returns the name that docker shows: web.3, or web on w1 for global services. */
export function taskName(task) {
  if (task.name) {
    return task.name;
  }
  return `${serviceName(task.service)}.${task.slot ?? nodeName(task.node)}`;
}
