// Every change takes the same steps: an optional form, the managers' plan, and a confirmation.

import {messageOf, request} from '../data/api.js';
import {poll} from '../data/connection.js';
import {redraw} from '../data/redraw.js';
import {refreshResources, resource} from '../data/resource.js';
import {html} from '../lib/lit-html.js';
import {button, commandLine, notice, when} from '../parts/basics.js';
import {showToast} from '../parts/toast.js';
import {dialogButtons, inputField, openDialog} from './dialog.js';

/** @import {Plan} from '../data/types.js' */

/**
 * @typedef {object} Action
 * @property {string} name in the API
 * @property {string} verb
 * @property {string} subject
 * @property {() => object} body
 * @property {{version: number, view: () => unknown}} [form] with the version of the object that it was filled from
 * @property {string} [applyLabel] if it is not the verb
 * @property {boolean} [isDestructive] the user has to type the subject
 * @property {boolean} [isPreview] the user may only see the plan
 */

const REPLAN_SECONDS = 3;

class Confirmation {
  /** @type {Plan | undefined} */ plan;
  /** Exactly what was planned is applied. */
  body = {};
  error = '';
  isBusy = false;
  typed = {subject: ''};

  /** @param {Action} action */
  constructor(action) {
    this.action = action;
    this.close = openDialog(`${action.verb} ${action.subject}`, () => this.view());
  }

  /** @param {() => Promise<void>} step */
  async run(step) {
    if (this.isBusy) {
      return;
    }
    this.isBusy = true;
    this.error = '';
    redraw();
    await step().catch(failure => {
      this.error = messageOf(failure);
      this.plan = undefined;
    });
    this.isBusy = false;
    redraw();
  }

  async review() {
    this.body = {...this.action.body(), seen: this.action.form?.version};
    this.plan = await request(`plans/${this.action.name}`, this.body);
  }

  async apply() {
    const {message, warnings} = await request(`actions/${this.action.name}`, {...this.body, seen: this.plan?.seen})
      .catch(failure => {
        const isUnknown = failure.status === 0 || failure.status >= 500;
        throw isUnknown ? new Error(`${failure.message}. The change may have been made: check before you repeat it.`) : failure;
      });
    const unseen = warnings.filter((/** @type {string} */ warning) => !this.plan?.warnings.includes(warning));
    this.close();
    showToast(unseen.length ? 'warning' : 'ok', [message, ...unseen].join('\n'));
    refreshResources();
    poll();
  }

  /** A refusal may end by itself, such as that of a busy volume. */
  followRefusal() {
    const refused = this.plan;
    resource(`plan ${this.action.name}`, REPLAN_SECONDS, async () => {
      const current = await request(`plans/${this.action.name}`, this.body);
      this.plan = this.plan === refused ? current : this.plan;
    });
  }

  view() {
    if (this.plan?.refusal) {
      this.followRefusal();
    }
    return this.plan ? this.planView(this.plan) : this.formView();
  }

  formView() {
    /** @param {Event} event */
    const onSubmit = event => {
      event.preventDefault();
      this.run(() => this.review());
    };
    return html`<form @submit=${onSubmit}>${this.action.form?.view()}${notice('critical', this.error)}
      ${dialogButtons(html`<button class="primary" ?disabled=${this.isBusy}>${this.isBusy ? 'Planning…' : 'Review'}</button>`)}
    </form>`;
  }

  /** @param {Plan} plan */
  planView({changes, warnings, command, refusal}) {
    const {verb, applyLabel = verb, subject, form, isDestructive, isPreview} = this.action;
    const mayApply = !refusal && !isPreview;
    const isConfirmed = !isDestructive || this.typed.subject.trim() === subject;
    const back = () => {
      this.plan = undefined;
      redraw();
    };
    return html`${when(changes.length, () => html`<ul class="plan">${changes.map(change => html`<li>${change}</li>`)}</ul>`)}
      ${warnings.map(warning => notice('warning', warning))}${notice('critical', refusal)}
      ${when(command, () => commandLine(command))}
      ${when(isDestructive && mayApply, () => inputField(`Type ${subject} to confirm`, this.typed, 'subject'))}
      ${dialogButtons(html`${when(form, () => button('Back', back))}
        ${when(mayApply, () => html`<button type="button" class=${isDestructive ? 'danger' : 'primary'}
          ?disabled=${this.isBusy || !isConfirmed} @click=${() => this.run(() => this.apply())}>${applyLabel}</button>`)}`)}`;
  }
}

/** @param {Action} action */
export function confirmAction(action) {
  const confirmation = new Confirmation(action);
  if (!action.form) {
    confirmation.run(() => confirmation.review());
  }
}
