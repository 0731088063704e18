// One task. Its events and log outlast it.

import {showShell} from '../actions/service.js';
import {capitalize, exactTime} from '../data/format.js';
import {param, parseRange} from '../data/location.js';
import {eventsOf} from '../data/queries.js';
import {resource} from '../data/resource.js';
import {isRunning, serviceOf, taskName, taskStatus} from '../data/tasks.js';
import {html} from '../lib/lit-html.js';
import {button, card, factList, when} from '../parts/basics.js';
import {pageWith} from '../parts/heading.js';
import {nodeLink, objectLink} from '../parts/links.js';
import {logView} from '../parts/logs.js';
import {eventTable} from '../parts/timeline.js';

/** @import {Resource} from '../data/resource.js' */
/** @import {TaskDetail} from '../data/types.js' */

/** @param {string} id */
export function taskPage(id) {
  /** @type {Resource<TaskDetail>} */
  const {data, error} = resource(`tasks/${encodeURIComponent(id)}`, 2);
  const task = data && {...data, id};
  const owner = task && serviceOf(task);
  const service = owner?.name ?? param('service');
  const events = eventsOf({task: id}, parseRange('7d'), {limit: 20}).data?.events ?? [];
  const title = task ? taskName(task) : `Task ${id.slice(0, 12)}`;
  return pageWith(title, {
    parent: service && objectLink('service', service),
    status: task && taskStatus(task),
    summary: [task ? taskStatus(task).reason : error],
    actions: task && when(isRunning(task) && !owner?.foreign, () => button('Shell', () => showShell(title, task))),
  }, html`${task && taskFacts(task)}
    ${when(task?.health,
      () => card('Health check', html`<div class="body"><div class="console output">${task?.health}</div></div>`))}
    ${when(events.length, () => card('Events', eventTable(events)))}
    ${when(service && !owner?.foreign, () => logView({service, task: id}))}`);
}

/** @param {TaskDetail} task */
function taskFacts(task) {
  return html`<div class="card">${factList({
    'Node': nodeLink(task.node),
    'Image': task.image,
    'Created': task.made && exactTime(task.made),
    [capitalize(task.state)]: task.since && exactTime(task.since),
    'Exit code': task.exit ?? (task.state === 'complete' && '0'),
    'Out of memory': task.oom && 'Yes, the kernel killed it',
    'Addresses': task.addresses,
    'GPUs': task.gpus,
    'Container': task.container && html`<code>${task.container.slice(0, 12)}</code>`,
    'ID': html`<code>${task.id}</code>`,
  })}</div>`;
}
