/* Plots the percentile curve from `raftsim sweep --curves`, together with the previous sweep's curve for comparison. */
import uPlot from 'uplot';
import {element} from '../dom.js';

const HEIGHT = 240;
const PERCENTILES = Array.from({length: 101}, (_, percent) => percent);
const milliseconds = value => `${value.toLocaleString('en', {maximumSignificantDigits: 4})} ms`;

export class CurveChart {
  #plot = null;
  #sweeps = []; // the curves of each sweep, the latest first
  #name = element('select');
  #box = element('div', {id: 'curve', role: 'img', ariaLabel: 'Time by percentile. The table below has the main percentiles.'});
  #note = element('small');
  root = element('div', {}, element('label', {}, 'Distribution of ', this.#name), this.#box, this.#note);

  constructor() {
    this.#name.onchange = () => this.#draw();
    new ResizeObserver(() => this.#plot?.setSize({width: this.#box.clientWidth, height: HEIGHT})).observe(this.#box);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.#plot && this.#draw());
  }

  add(curves) {
    const chosen = this.#name.value;
    /* An edit that the sweep ignores, such as a new seed, keeps the comparison. */
    if (JSON.stringify(curves) !== JSON.stringify(this.#sweeps[0])) this.#sweeps = [curves, ...this.#sweeps.slice(0, 1)];
    this.root.hidden = !curves.length;
    this.#name.replaceChildren(...curves.map(({name}) => new Option(name, name, false, name === chosen && name !== 'startup')));
    this.#draw();
  }

  forget() { this.#sweeps = []; }

  #draw() {
    const [now, before] = this.#sweeps.map(curves => curves.find(({name}) => name === this.#name.value));
    const colour = name => getComputedStyle(document.body).getPropertyValue(`--${name}`);
    this.#plot?.destroy();
    this.#plot = null;
    if (!now) return;
    const lines = [{label: 'this sweep', curve: now, stroke: colour('link'), width: 2.5},
      {label: 'previous sweep', curve: before, stroke: colour('quiet'), width: 2, dash: [6, 4]}].filter(({curve}) => curve);
    const axis = {stroke: colour('faint'), grid: {stroke: colour('line'), width: 1}, ticks: {show: false}};
    this.#plot = new uPlot({
      width: this.#box.clientWidth, height: HEIGHT, cursor: {drag: {x: false}},
      scales: {x: {time: false}, y: {range: (_, least, most) => [0, (most || 1) * 1.05]}},
      axes: [{...axis, size: 26, label: 'percentile', labelSize: 18, labelFont: '12px system-ui'},
        {...axis, size: 76, values: (_, ticks) => ticks.map(milliseconds)}],
      series: [{label: 'percentile'}, ...lines.map(({curve, ...line}) =>
        ({...line, points: {show: false}, value: (_, ms, series, index) => index === null ? '--' : ms === null ? 'not ended' : milliseconds(ms)}))],
    }, [PERCENTILES, ...lines.map(({curve}) => curve.percentiles_ms)], this.#box);
    this.#note.replaceChildren(...lines.filter(({curve}) => curve.not_ended).map(({label, curve}) =>
      element('p', {}, `${curve.not_ended} of ${curve.count} (${label}) had not ended when their run did, so the curve stops early.`)),
    before ? '' : element('p', {}, 'Change the scenario to compare its curve with this one.'));
  }
}
