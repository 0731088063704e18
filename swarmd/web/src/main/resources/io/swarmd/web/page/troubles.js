// Problems, the worst first. Temporary states of a healthy swarm are not included.

import {facts, isDown, nodeName, tasksOf, tasksOn, versions} from './facts.js';
import {routeTroubles} from './routes.js';
import {fact, swarm} from './swarm.js';
import {ago, count} from './words.js';

/** How long a task may take to start before it counts as a problem. */
const PATIENCE_SECONDS = 30;
const RECENT_SECONDS = 600;
const MOST_NAMED = 5;

function ofManagers() {
  const unreachable = (fact('managers').unreachable ?? []).filter(id => swarm.nodes.has(id));
  const managers = facts.nodes.filter(node => node.role === 'manager').length;
  if (unreachable.length === 0) {
    return [];
  }
  const spare = Math.floor((managers - 1) / 2) - unreachable.length;
  return [{
    id: 'managers', grave: true, href: `#/node/${unreachable[0]}`,
    what: unreachable.map(nodeName).join(', '),
    text: `${unreachable.length === 1 ? 'manager is' : 'managers are'} not reached by the leader; `
      + (spare > 0 ? `${count(spare, 'more', 'more')} may fail` : 'no other manager may fail'),
  }];
}

/** Names the nodes that an upgrade has not reached yet, managers first. */
function ofUpgrade() {
  const [newest] = versions(facts.nodes);
  const older = facts.nodes.filter(node => node.version && node.version !== newest)
    .sort((one, other) => Number(other.role === 'manager') - Number(one.role === 'manager'));
  if (older.length === 0) {
    return [];
  }
  const more = older.length > MOST_NAMED ? ` and ${older.length - MOST_NAMED} more` : '';
  return [{
    id: 'upgrade', href: `#/node/${older[0].id}`, what: older.slice(0, MOST_NAMED).map(node => node.name).join(', ') + more,
    text: `still ${older.length === 1 ? 'runs' : 'run'} ${versions(older).join(' or ')}: the upgrade to ${newest} is half done`
      + (older[0].role === 'manager' ? '; new features wait for the last manager' : ''),
  }];
}

/** Returns the tasks of a node that were not replaced yet. */
function lost(nodeId) {
  const tasks = tasksOn(nodeId).filter(task => !task.ends).length;
  return tasks ? `; ${count(tasks, 'task', 'tasks')} ran there` : '';
}

function ofNode(node) {
  if (isDown(node)) {
    return {id: node.id, grave: true, href: `#/node/${node.id}`, what: node.name,
      text: `${node.downSince ? `has been down for ${ago(node.downSince)}` : 'is down'}${lost(node.id)}`};
  }
  return node.state === 'ready' ? undefined
    : {id: node.id, href: `#/node/${node.id}`, what: node.name, text: `is ${node.state}`};
}

/** Returns why tasks of a service are pending, in the words of the scheduler. */
function waitingText(service) {
  return tasksOf(service.id).find(task => !task.ends && task.state === 'pending' && task.error)?.error;
}

function lastFailure(service) {
  return [...swarm.events.values()].filter(one => one.kind === 'task-failed' && one.service === service.id)
    .reduce((last, one) => (last && last.at >= one.at ? last : one), undefined);
}

/** Describes the problem of a service with too few tasks; nothing while they may still be starting. */
function shortage(service, now) {
  const seconds = Date.now() / 1000;
  const isStarting = now.oldest !== Infinity;
  const failure = lastFailure(service);
  // An old failure does not explain tasks that are starting now, but does explain those that nobody starts any more.
  const reason = failure && (!isStarting || seconds - failure.at < RECENT_SECONDS) ? failure : undefined;
  if (!reason && seconds - (isStarting ? now.oldest : service.made ?? 0) < PATIENCE_SECONDS) {
    return undefined;
  }
  return `${now.reached} of ${now.wanted} ${now.isJob ? 'are done' : 'run'}`
    + (reason ? `; the last failure, ${ago(reason.at)} ago: ${reason.text}` : '');
}

function ofService(service) {
  const now = facts.standing.get(service.id);
  const trouble = {id: service.id, href: `#/service/${service.id}`, what: service.name};
  const waitsForPromotion = service.trial && !service.trialFailure && service.update === 'paused';
  if (waitsForPromotion && !now.isShort) {
    return {...trouble, text: `waits for a promotion: ${service.updateMessage ?? ''}`};
  }
  if (['paused', 'rollback-paused'].includes(service.update) && !waitsForPromotion) {
    return {...trouble, text: `${service.update === 'paused' ? 'update' : 'rollback'} is paused: ${service.updateMessage ?? ''}`};
  }
  if (!now.isShort) {
    return undefined;
  }
  const grave = !now.isJob && now.running === 0;
  const waits = waitingText(service);
  if (waits) {
    return {...trouble, grave, text: `${count(now.waiting, 'task waits', 'tasks wait')}: ${waits}`};
  }
  const text = shortage(service, now);
  return text && {...trouble, grave, text};
}

/** Volumes have a reason only while something does not work. */
function ofVolume(volume) {
  return volume.reason && {id: volume.id, href: '#/volumes', what: volume.name, text: `is ${volume.state}: ${volume.reason}`};
}

/** Returns all problems: the name of the object, a text that follows it, and a link. */
export function troubles() {
  const all = [...ofManagers(), ...ofUpgrade(), ...facts.nodes.map(ofNode), ...facts.services.map(ofService),
    ...[...swarm.volumes.values()].map(ofVolume), ...routeTroubles()].filter(one => one);
  return all.sort((one, other) => Number(Boolean(other.grave)) - Number(Boolean(one.grave)));
}
