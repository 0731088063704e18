// Tables of tasks.

import {withParams} from '../data/api.js';
import {byName, byteRate, byteSize, percent} from '../data/format.js';
import {href} from '../data/location.js';
import {resource} from '../data/resource.js';
import {severityRank} from '../data/state.js';
import {nodeOf, serviceOf, taskName, taskRole, taskStatus} from '../data/tasks.js';
import {html} from '../lib/lit-html.js';
import {age, badge, loaded, when} from './basics.js';
import {nodeLink} from './links.js';
import {dataTable} from './table.js';

/** @import {Resource} from '../data/resource.js' */
/** @import {Service, Task, Usage, Use} from '../data/types.js' */
/** @import {Column} from './table.js' */

/** @param {Task} task */
function taskCell(task) {
  return html`<a href=${withParams(href('task', task.id), {service: serviceOf(task)?.name})}>${taskName(task)}</a>
    ${when(taskRole(task) !== 'Current', () => html`<span class="tag">${taskRole(task)}</span>`)}
    <small>${taskStatus(task).reason}</small>`;
}

/** @type {Column<Task>[]} */
const TASK_COLUMNS = [
  {title: 'Task', cell: taskCell, sort: taskName, style: 'text'},
  {title: 'State', cell: task => badge(taskStatus(task)), sort: task => severityRank(taskStatus(task))},
  {title: 'Node', cell: task => nodeLink(task.node), sort: task => nodeOf(task)?.name ?? ''},
  {title: 'Since', cell: task => age(task.since), sort: task => task.since, style: 'wide muted'},
];

/**
 * @template {{id: string}} T
 * @param {Partial<Record<string, Use>>} uses by id
 * @returns {Column<T>[]}
 */
export function usageColumns(uses) {
  return [
    {title: 'CPU', cell: row => percent(uses[row.id]?.cpus), sort: row => uses[row.id]?.cpus, style: 'wide number'},
    {title: 'Memory', cell: row => byteSize(uses[row.id]?.memory), sort: row => uses[row.id]?.memory, style: 'wide number'},
  ];
}

/**
 * @param {Task[]} tasks
 * @param {Usage} measured
 */
export function taskTable(tasks, measured) {
  const worstFirst = tasks.map(task => ({task, rank: severityRank(taskStatus(task)), name: taskName(task)}))
    .sort((one, other) => one.rank - other.rank || byName(one, other)).map(({task}) => task);
  return dataTable('tasks', worstFirst, [...TASK_COLUMNS, ...usageColumns(measured.tasks),
    {title: 'Net in', cell: task => byteRate(measured.tasks[task.id]?.received), style: 'wide number'},
    {title: 'Net out', cell: task => byteRate(measured.tasks[task.id]?.sent), style: 'wide number'}]);
}

/** @param {Service} service */
export function pastTaskTable(service) {
  /** @type {Resource<Record<string, Task>>} */
  const past = resource(`services/${service.id}/past`, 2);
  return loaded(past, byId => dataTable('past tasks', Object.entries(byId).map(([id, task]) => ({...task, id})), TASK_COLUMNS));
}
