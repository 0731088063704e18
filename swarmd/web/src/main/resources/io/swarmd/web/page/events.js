// Events, the latest first.

import {list, make, show, write} from './dom.js';
import {nodeName, serviceName} from './facts.js';
import {swarm} from './swarm.js';
import {ago, moment} from './words.js';

const STATES = {ready: 'is ready', disconnected: 'lost its connection', unknown: 'has not connected yet', down: 'is down',
  active: 'is active', pause: 'is paused', drain: 'is drained'};
const UPDATES = {'paused': 'update paused', 'completed': 'update completed',
  'rollback-started': 'rollback started',
  'rollback-paused': 'rollback paused', 'rollback-completed': 'rollback completed'};

function words(one) {
  switch (one.kind) {
    case 'task-failed': return `task ${one.slot ?? ''} failed on ${nodeName(one.node)}`.replace('  ', ' ');
    case 'service-made': return 'was deployed';
    case 'service-removed': return 'was removed';
    case 'update-began': return 'update started';
    case 'update': return UPDATES[one.state] ?? one.state;
    case 'node-joined': return 'joined the swarm';
    case 'node-removed': return 'left the swarm';
    case 'node-down': return 'is down';
    case 'leader': return 'is the leader';
    default: return STATES[one.state] ?? one.state ?? one.kind;
  }
}

const BAD = new Set(['task-failed', 'node-down']);

function create(one) {
  const href = one.service ? `#/service/${one.service}` : `#/node/${one.node}`;
  return make('li', {class: BAD.has(one.kind) || one.state?.includes('paused') ? 'bad-mark' : undefined},
    make('time', {title: moment(one.at)}), make('a', {href}), make('span'));
}

function fill(row, one) {
  write(row.children[0], ago(one.at));
  write(row.children[1], one.name || serviceName(one.service));
  write(row.children[2], `${words(one)}${one.text ? `: ${one.text}` : ''}`);
}

/** Returns the events that match the filter. */
export function eventList(most = 20) {
  const all = make('ul', {class: 'events'});
  const nothing = make('p', {class: 'nothing'}, 'No events.');
  return {
    element: make('div', {}, all, nothing),
    update(fits, search) {
      const shown = [...swarm.events.values()].filter(fits)
        .filter(one => `${one.name} ${words(one)} ${one.text ?? ''}`.toLowerCase().includes(search))
        .sort((one, other) => other.at - one.at || (one.id < other.id ? -1 : 1)).slice(0, most);
      list(all, shown, one => one.id, create, fill);
      show(nothing, shown.length === 0);
    },
  };
}

export function events() {
  const all = eventList(Infinity);
  return {
    title: 'Events',
    element: make('article', {}, make('h1', {}, 'Events'), all.element),
    update: search => all.update(() => true, search),
  };
}
