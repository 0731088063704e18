// Tables of tasks.

import {color} from './colors.js';
import {cells, list, make, set, show, table, write} from './dom.js';
import {facts, message, nodeName, role, state, taskName} from './facts.js';
import {swarm} from './swarm.js';
import {usage} from './usage.js';
import {ago, count, moment, percent, rate, size} from './words.js';

/** Limit of rows in a table; users can search for others. */
const MOST = 200;

const ORDER = ['failed', 'rejected', 'orphaned', 'pending', 'new', 'assigned', 'accepted', 'preparing', 'ready', 'starting',
  'running'];

/** Sorts tasks with problems first. */
export function worstFirst(tasks) {
  const place = task => (task.ends ? ORDER.length : (ORDER.indexOf(task.state) + ORDER.length) % ORDER.length);
  return [...tasks].sort((one, other) => place(one) - place(other) || (one.slot ?? 0) - (other.slot ?? 0)
    || (nodeName(one.node) < nodeName(other.node) ? -1 : 1));
}

function metrics(task) {
  const use = usage.tasks[task.id] ?? {};
  return [percent(use.cpus), size(use.memory), rate(use.received), rate(use.sent)];
}

function nameCell(task, href) {
  const cell = make('a', {href}, make('i', {class: 'mark'}), make('span'), make('small', {class: 'role'}));
  cell.firstChild.style.color = color(facts.colors.get(task.service));
  return cell;
}

/**
 * Creates a table of tasks.
 *
 * @param of "service" shows their nodes, "node" their services
 * @param addresses returns a task's addresses; without it there is no such column
 * @param isPast whether the tasks have ended, and so use nothing
 */
export function taskTable(of, {addresses, isPast} = {}) {
  const columns = ['Task', 'State', 'Age', of === 'service' ? 'Node' : 'Image', ...addresses ? ['Address'] : [],
    ...isPast ? [] : ['CPU', 'Memory', 'Net in', 'Net out'], 'Message'];
  const {element, body} = table(...columns);
  const more = make('p', {class: 'fine'});
  const place = task => (of === 'service' ? nodeName(task.node) : swarm.services.get(task.service)?.image ?? '');

  function fill(row, task) {
    row.name ??= nameCell(task, of !== 'service' ? `#/service/${task.service}` : task.node && `#/node/${task.node}`);
    set(row.name.firstChild, 'data-state', task.ends && task.state === 'running' ? 'ends' : task.state);
    write(row.name.children[1], taskName(task));
    write(row.name.lastChild, role(task));
    show(row.name.lastChild, role(task) !== 'serving');
    cells(row, columns, [row.name, state(task), ago(task.since), place(task) + (task.gpus ? `, GPU ${task.gpus.join(', ')}` : ''),
      ...addresses ? [addresses(task)] : [], ...isPast ? [] : metrics(task), message(task)]);
    set(row.children[2], 'title', moment(task.since));
    set(row, 'data-state', task.state);
  }

  return {
    element: make('div', {}, element, more),
    update(tasks) {
      list(body, tasks.slice(0, MOST), task => task.id, () => make('tr'), fill);
      show(more, tasks.length > MOST);
      write(more, `${count(tasks.length - MOST, 'more task')}: search to see them`);
    },
  };
}
