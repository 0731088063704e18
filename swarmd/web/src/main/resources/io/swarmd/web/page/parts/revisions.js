// The revisions of a stack: the deploy in progress, the history, and the differences between two.

import {stackRollbackButton} from '../actions/stack.js';
import {withParams} from '../data/api.js';
import {capitalize} from '../data/format.js';
import {href, param, setParams} from '../data/location.js';
import {differencesOf, revisionsOf} from '../data/queries.js';
import {ownsStack} from '../data/rights.js';
import {html} from '../lib/lit-html.js';
import {age, badge, button, card, emptyNote, loaded, notice, when} from './basics.js';
import {dropdown} from './controls.js';
import {dataTable} from './table.js';

/** @import {Revision} from '../data/types.js' */

const NO_REVISIONS = 'No revisions. Managers record one for each "swarmctl stack deploy", but not for deploys with docker.';

/** @param {Revision} [newest] */
export function deployInProgress(newest) {
  return notice('progress', newest?.level === 'progress'
    && `Revision ${newest.number}, ${newest.state}: ${newest.detail ?? newest.changes ?? 'no changes'}`);
}

/** @param {string} stack */
export function revisionsTab(stack) {
  const history = revisionsOf(stack);
  const kept = history.data?.revisions.filter(revision => revision.kept).map(revision => revision.number) ?? [];
  return html`${when(param('from'), () => diffCard(stack, kept))}
    <div class="card">${loaded(history, ({revisions}) =>
      (revisions.length ? revisionTable(stack, revisions, kept) : emptyNote(NO_REVISIONS)))}</div>`;
}

/**
 * @param {string} stack
 * @param {Revision[]} revisions
 * @param {number[]} kept
 */
function revisionTable(stack, revisions, kept) {
  return dataTable('revisions', revisions.toReversed(), [
    {title: 'Revision', cell: revision => revision.number},
    {title: 'State', cell: ({state, level}) => badge({state: capitalize(state), level})},
    {title: 'Changes', cell: changesCell, style: 'text'},
    {title: 'Author', cell: revision => revision.author, style: 'wide'},
    {title: 'Created', cell: revision => age(revision.created), style: 'wide muted'},
    {title: 'Actions', cell: revision => when(ownsStack(stack), () => actionsCell(stack, revision, kept)), style: 'number'},
  ]);
}

/** @param {Revision} revision */
function changesCell({changes = 'none', detail, notes = []}) {
  return html`${changes}${[detail, ...notes].map(text => html`<small>${text}</small>`)}`;
}

/**
 * @param {string} stack
 * @param {Revision} revision
 * @param {number[]} kept
 */
function actionsCell(stack, {number, level, base = 0, service, task}, kept) {
  const showDiff = () => {
    setParams(kept.includes(base) ? {from: base, to: number} : {from: number, to: ''});
    scrollTo(0, 0);
  };
  // On a failed or unfinished revision, the button would seem to undo it, but would apply it again.
  const isTarget = level === 'ok' || level === 'idle';
  return html`${service && task && html`<a href=${withParams(href('service', service, 'logs'), {task})}>Logs</a>`}
    ${when(kept.includes(number), () => html`${button('Diff', showDiff, 'small')}
      ${when(isTarget, () => stackRollbackButton(stack, 'small', number))}`)}`;
}

/**
 * @param {string} stack
 * @param {number[]} kept
 */
function diffCard(stack, kept) {
  const options = kept.toReversed().map(number => [String(number), `Revision ${number}`]);
  const controls = html`<div class="actions">
    ${dropdown('from', options)} to ${dropdown('to', [['', 'Current services'], ...options])}
    ${button('Close', () => setParams({from: '', to: ''}))}</div>`;
  const diff = differencesOf(stack, param('from'), param('to'));
  return card('Diff', loaded(diff, ({differences}) => dataTable('differences', differences, [
    {title: 'Service', cell: one => one.service, style: 'text'},
    {title: 'Field', cell: one => one.field, style: 'text'},
    {title: 'Before', cell: one => one.before, style: 'text'},
    {title: 'After', cell: one => one.after, style: 'text'},
  ])), controls);
}
