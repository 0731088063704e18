// Canary and blue-green rollouts: errors by version, and the buttons to promote and roll back.

import {ask} from './connection.js';
import {cells, list, make, show, table, write} from './dom.js';
import {role, runs, tasksOf} from './facts.js';
import {usage} from './usage.js';
import {mayChange} from './user.js';

const GROUPS = {canary: 'Canaries', next: 'Preview (next)', serving: 'Current', kept: 'Previous (kept)'};
const COLUMNS = ['Tasks', 'Running', 'Traffic', 'Errors'];

function errors(tasks) {
  const read = tasks.map(task => usage.tasks[task.id]?.requests).filter(one => one);
  const sum = name => read.reduce((all, one) => all + one[name], 0);
  const problem = read.find(one => one.problem)?.problem;
  return [sum('all') > 0 && `${(100 * sum('bad') / sum('all')).toFixed(1)} % of ${sum('all')} requests`,
    problem && `cannot read ${problem}`].filter(part => part).join('; ') || (read.length ? 'no requests yet' : 'not read yet');
}

function headline(service) {
  if (!service.trial) {
    return 'The old tasks are kept.';
  }
  if (service.trialFailure) {
    return 'The new version has failed.';
  }
  return service.update === 'paused' ? 'A new version is awaiting promotion.' : 'A new version is being evaluated.';
}

export function rollout(id) {
  const title = make('strong');
  const text = make('span');
  const {element: groups, body} = table(...COLUMNS);
  const refusal = make('span', {class: 'bad', role: 'status'});
  let shown;

  /** Names the version that the user saw, so that a deploy in between is not promoted unseen. */
  function button(label, change) {
    return make('button', {type: 'button', onclick: async event => {
      event.target.disabled = true;
      try {
        const {warning} = await ask(`api/services/${id}/${change}`, {seen: shown.version ?? 0});
        write(refusal, warning ?? '');
      } catch (refused) {
        write(refusal, refused.message);
      }
      event.target.disabled = false;
    }}, label);
  }

  const promote = button('Promote', 'promotion');
  const buttons = make('div', {class: 'buttons'}, promote, button('Roll back', 'rollback'), refusal);
  return {
    element: make('section', {class: 'panel rollout', hidden: true}, title, ' ', text, groups, buttons),
    update(service) {
      shown = service;
      show(this.element, Boolean(service.trial || service.keeps));
      this.element.classList.toggle('warn', Boolean(service.trialFailure));
      write(title, headline(service));
      write(text, service.trial ? service.updateMessage ?? '' : 'They get no traffic; a rollback is immediate.');
      const byRole = Map.groupBy(tasksOf(id).filter(task => !task.ends), role);
      const traffic = {next: `only as next.${service.name}`, kept: 'none'};
      const isCounted = service.trial && service.countsErrors;
      list(body, Object.keys(GROUPS).filter(one => byRole.has(one)), one => one, () => make('tr'), (row, one) => {
        const tasks = byRole.get(one);
        cells(row, COLUMNS, [GROUPS[one], `${tasks.filter(runs).length}/${tasks.length}`, traffic[one] ?? 'yes',
          isCounted ? errors(tasks) : 'not counted']);
      });
      show(buttons, mayChange(id));
      show(promote, Boolean(service.trial));
    },
  };
}
