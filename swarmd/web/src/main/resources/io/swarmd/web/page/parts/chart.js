// A time series with events marked on it.

import {byteRate, byteSize, exactTime, now} from '../data/format.js';
import {severityRank} from '../data/state.js';
import {html} from '../lib/lit-html.js';
import {card} from './basics.js';
import uPlot from '../lib/uplot.js';

/** @import {TimeRange} from '../data/location.js' */
/** @import {SwarmEvent} from '../data/types.js' */

/**
 * @typedef {object} ChartSpec
 * @property {string} title
 * @property {number[]} at
 * @property {(number | null)[]} values
 * @property {(value?: number) => string} format
 * @property {TimeRange} range
 * @property {SwarmEvent[]} events
 * @property {(range: string) => void} [onSelect]
 */

const MARKER_PIXELS = 6;
/** In seconds; longer than the longest restart backoff. */
const MAX_CRASH_GAP = 200;
const POWERS_OF_TWO = Array.from({length: 50}, (_, power) => 2 ** power);
const dayFormat = new Intl.DateTimeFormat(undefined, {month: 'short', day: 'numeric'});
const clockFormat = new Intl.DateTimeFormat(undefined, {hour: '2-digit', minute: '2-digit', hourCycle: 'h23'});

/** @param {string} name */
function themeColor(name) {
  return getComputedStyle(document.body).getPropertyValue(`--${name}`);
}

/** @param {number} at */
function tickLabel(at) {
  const time = new Date(at * 1000);
  if (time.getSeconds() !== 0) {
    return '';
  }
  return (time.getHours() + time.getMinutes() === 0 ? dayFormat : clockFormat).format(time);
}

/**
 * Joins the events of each outage, including its crashes, into one band.
 *
 * @param {SwarmEvent[]} events
 */
export function outageBands(events) {
  /** @type {{first: SwarmEvent, until: number}[]} */
  const bands = [];
  /** @type {SwarmEvent[]} */
  const markers = [];
  for (const ofObject of Map.groupBy(events, event => `${event.kind} ${event.name}`).values()) {
    /** @type {typeof bands[number] | undefined} */
    let open;
    for (const event of ofObject.sort((one, other) => one.at - other.at)) {
      const isProblem = event.level === 'warning' || event.level === 'critical';
      // The outage of a crash loop may have begun before the range.
      const continues = open && (open.first.type === 'outage' || event.at - open.until <= MAX_CRASH_GAP);
      if (event.type !== 'crash' && event.type !== 'outage') {
        markers.push(event);
      } else if (open && continues) {
        open.until = event.at;
        open.first = isProblem && event.type === 'outage' ? {...event, at: open.first.at} : open.first;
        open = isProblem ? open : undefined;
      } else if (isProblem) {
        open = {first: event, until: event.at};
        bands.push(open);
      } else {
        markers.push(event);
      }
    }
  }
  return {bands, markers: [...markers, ...bands.map(band => band.first)]};
}

class TimeChart extends HTMLElement {
  /** @type {ChartSpec | undefined} */ #spec;
  /** @type {uPlot | undefined} */ #plot;
  #tooltip = Object.assign(document.createElement('div'), {className: 'tooltip', hidden: true});
  #observer = new ResizeObserver(() => this.#create());

  /** @param {ChartSpec} spec */
  set spec(spec) {
    const isSameMetric = this.#spec?.title === spec.title;
    this.#spec = spec;
    if (this.#plot && isSameMetric) {
      this.#plot.setData([spec.at, spec.values]);
    } else if (this.#plot) {
      this.#create();
    }
  }

  get spec() {
    return /** @type {ChartSpec} */ (this.#spec);
  }

  connectedCallback() {
    this.#observer.observe(this);
  }

  disconnectedCallback() {
    this.#observer.disconnect();
    this.#plot?.destroy();
    this.#plot = undefined;
  }

  #create() {
    this.#plot?.destroy();
    const {at, values, format} = this.spec;
    const isBytes = format === byteSize || format === byteRate;
    const axis = {stroke: () => themeColor('muted'), font: `11px ${getComputedStyle(this).fontFamily}`, ticks: {show: false}};
    const stroke = () => themeColor('series');
    this.#plot = new uPlot({
      width: this.clientWidth, height: this.clientHeight, padding: [10, 16, 0, 0], legend: {show: false},
      cursor: {y: false, drag: {setScale: false, dist: MARKER_PIXELS}},
      scales: {
        x: {range: () => [this.spec.range.since, this.spec.range.until ?? now()]},
        y: {range: (_, _min, max) => [0, Math.max(1.2 * max, isBytes ? 1024 : 0.05)]},
      },
      axes: [
        {...axis, size: 26, space: 70, grid: {show: false}, values: (_, ticks) => ticks.map(tickLabel)},
        {...axis, size: 66, space: 28, grid: {stroke: () => themeColor('line'), width: 1},
          values: (_, ticks) => ticks.map(format), ...isBytes && {incrs: POWERS_OF_TWO}},
      ],
      series: [{}, {stroke, fill: () => themeColor('series-fill'), width: 1.5, points: {size: 4, fill: stroke, space: 40}}],
      hooks: {
        draw: [plot => this.#markEvents(plot)],
        setCursor: [plot => this.#showTooltip(plot)],
        setSelect: [plot => this.#select(plot)],
      },
    }, [at, values], this);
    this.#plot.over.append(this.#tooltip);
  }

  /** @param {uPlot} plot */
  #markEvents(plot) {
    const {ctx, bbox} = plot;
    const spacing = MARKER_PIXELS * devicePixelRatio;
    const position = (/** @type {SwarmEvent} */ event) => Math.round(plot.valToPos(event.at, 'x', true));
    const {bands, markers} = outageBands(this.spec.events);
    ctx.save();
    ctx.globalAlpha = 0.1;
    for (const {first, until} of bands) {
      ctx.fillStyle = themeColor(first.level);
      ctx.fillRect(position(first), bbox.top, plot.valToPos(until, 'x', true) - position(first), bbox.height);
    }
    for (const close of Map.groupBy(markers, event => Math.round(position(event) / spacing)).values()) {
      const [worst] = close.sort((one, other) => severityRank(one) - severityRank(other));
      ctx.fillStyle = themeColor(worst.level);
      ctx.globalAlpha = 0.2;
      ctx.fillRect(position(worst), bbox.top, devicePixelRatio, bbox.height);
      ctx.globalAlpha = 1;
      ctx.beginPath();
      ctx.arc(position(worst) + devicePixelRatio / 2, bbox.top, spacing / 2, 0, 2 * Math.PI);
      ctx.fill();
    }
    ctx.restore();
  }

  /** @param {uPlot} plot */
  #showTooltip(plot) {
    const {left = -1, idx} = plot.cursor;
    const {at, values, format, events} = this.spec;
    const lines = events.filter(event => Math.abs(plot.valToPos(event.at, 'x') - left) <= MARKER_PIXELS).slice(0, 3)
      .map(event => `${event.name}: ${event.text}`);
    if (typeof idx === 'number' && at[idx]) {
      lines.unshift(`${exactTime(at[idx])}: ${format(values[idx] ?? undefined)}`);
    }
    this.#tooltip.hidden = left < 0 || lines.length === 0;
    this.#tooltip.textContent = lines.join('\n');
    this.#tooltip.classList.toggle('right', left < plot.over.clientWidth / 2);
  }

  /** @param {uPlot} plot */
  #select(plot) {
    const {left, width} = plot.select;
    if (width > 0) {
      plot.setSelect({left: 0, top: 0, width: 0, height: 0}, false);
      this.spec.onSelect?.(`${Math.floor(plot.posToVal(left, 'x'))}-${Math.ceil(plot.posToVal(left + width, 'x'))}`);
    }
  }
}

customElements.define('time-chart', TimeChart);

/** @param {ChartSpec} spec */
export function chartCard(spec) {
  const measured = spec.values.filter(value => value !== null);
  const summary = measured.length ? `peak ${spec.format(Math.max(...measured))}` : 'no data';
  return card(spec.title, html`<time-chart role="img" aria-label="${spec.title}, ${summary}" .spec=${spec}></time-chart>`,
    html`<span class="muted">${summary}</span>`);
}
