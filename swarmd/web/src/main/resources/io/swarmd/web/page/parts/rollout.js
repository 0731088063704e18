// A canary or blue-green update: the versions side by side, with their errors.

import {compare, percent, plural, total} from '../data/format.js';
import {usage, versionsOf} from '../data/queries.js';
import {isRunning, taskRole, tasksOf} from '../data/tasks.js';
import {html} from '../lib/lit-html.js';
import {card, when} from './basics.js';
import {objectLink} from './links.js';
import {dataTable} from './table.js';

/** @import {Service, Task, Usage} from '../data/types.js' */

/**
 * @param {Task[]} tasks
 * @param {Usage} measured
 */
function errorRate(tasks, measured) {
  const counts = tasks.flatMap(task => measured.tasks[task.id]?.requests ?? []);
  const all = total(counts.map(one => one.all));
  const problem = counts.find(one => one.problem)?.problem;
  if (problem) {
    return `cannot read ${problem}`;
  }
  return all ? `${percent((total(counts.map(one => one.bad)) ?? 0) / all)} of ${plural(all, 'request')}` : 'no requests yet';
}

/** @param {Service} service */
export function rolloutCard(service) {
  /** @type {Partial<Record<string, string>>} */
  const traffic = {Preview: `only as next.${service.name}`, Previous: 'none; a rollback is immediate'};
  const groups = [...Map.groupBy(tasksOf(service).filter(task => !task.ends), taskRole)]
    .sort(([one], [other]) => compare(one, other));
  const isCounted = service.trial && service.countsErrors;
  return card('Rollout', html`${dataTable('task sets', groups, [
    {title: 'Version', cell: ([role]) => role},
    {title: 'Running', cell: ([, tasks]) => `${tasks.filter(isRunning).length}/${tasks.length}`},
    {title: 'Traffic', cell: ([role]) => traffic[role] ?? 'yes', style: 'text'},
    {title: 'Errors', cell: ([, tasks]) => (isCounted ? errorRate(tasks, usage({service: service.id})) : 'not counted')},
  ])}<footer>Changes: ${versionsOf(service).data?.versions.at(-1)?.changes}</footer>
    ${when(service.ofDeploy, () => html`<footer>${objectLink('deploy', service.stack ?? '')}
      <span>Managers verify the new version and switch the traffic.</span></footer>`)}`);
}
