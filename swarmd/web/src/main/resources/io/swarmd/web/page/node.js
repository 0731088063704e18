// One node: its facts, free resources, tasks, and the effect of draining it.

import {curves} from './curves.js';
import {drain} from './drain.js';
import {make, show, write} from './dom.js';
import {isDown, taskName, tasksOn} from './facts.js';
import {eventList} from './events.js';
import {condition, platform, role, room} from './nodes.js';
import {swarm} from './swarm.js';
import {taskTable, worstFirst} from './tasks.js';
import {usage} from './usage.js';
import {count, moment} from './words.js';

/** Creates a list of facts; those without a value are left out. */
export function factList(pairs) {
  return pairs.filter(([, value]) => value).map(([name, value]) => make('div', {}, make('dt', {}, name), make('dd', {}, value)));
}

/** Names each GPU of a node with the tasks that have it. */
function gpus(node, tasks) {
  const users = id => tasks.filter(task => task.gpus?.includes(id)).map(task => taskName(task)).join(' and ');
  return (node.gpus ?? []).map(id => `${id}: ${users(id) || 'free'}`).join(', ');
}

export function node(id) {
  const title = make('h1');
  const standing = make('p', {class: 'summary'});
  const details = make('dl');
  const tasks = taskTable('node');
  const none = make('p', {class: 'nothing'}, 'No tasks.');
  const draining = drain(id);
  const used = curves();
  const happened = eventList();
  const here = make('div', {}, standing, details, draining.element, used.element, make('h2', {}, 'Tasks'), tasks.element, none,
    make('h2', {}, 'Events'), happened.element);
  let shown = '';

  return {
    title: 'Node',
    usage: {node: id},
    element: make('article', {}, title, here),
    update(search) {
      const node = swarm.nodes.get(id);
      show(here, Boolean(node));
      write(title, node ? node.name : 'This node is not in the swarm');
      if (!node) {
        return;
      }
      const all = tasksOn(id);
      write(standing, [role(node), condition(node) || 'active', count(all.length, 'task')].join(', '));
      standing.className = isDown(node) ? 'summary bad' : 'summary';
      const reserved = room(node);
      const pairs = [['CPUs reserved', reserved.cpus], ['Memory reserved', reserved.memory],
        ['GPUs', gpus(node, all)], ['Devices', node.devices?.join(', ')],
        ['Free disk space', node.diskFull ?? (node.diskFree && `${node.diskFree} or more`)], ['Platform', platform(node)],
        ['Address', node.address], ['Host name', node.host !== node.name && node.host], ['Docker Engine', node.engine],
        ['swarmd version', node.version],
        ['Labels', Object.entries(node.labels ?? {}).map(label => label.join('=')).join(', ')],
        ['Message', node.message], ['Joined', moment(node.made)], ['ID', node.id]];
      if (shown !== String(pairs)) {
        shown = String(pairs);
        details.replaceChildren(...factList(pairs));
      }
      draining.update(node);
      used.update(usage.nodes[id], all);
      tasks.update(worstFirst(all.filter(task => taskName(task).toLowerCase().includes(search))));
      show(none, all.length === 0);
      happened.update(one => one.node === id, search);
    },
  };
}
