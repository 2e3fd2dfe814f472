/* Defines the tabs Explain, Sweep and Details. The page runs a tab's `command` and passes the result to its `show`.
 * A tab changes the scenario by calling `edit` or `applyFix` with a list of [path, value]. */
import {element} from '../dom.js';
import {CurveChart} from './curve.js';
import {labelled, sectionOf, sectionsOf, verdictOf} from './document.js';

const JSON_WITH_PAGE = ['--format', 'json', '-v'];

/* Shows the verdict, any notes on stderr, and what the subclass's `contents` returns. */
class Tab {
  constructor(panel, {edit, applyFix}) {
    this.root = panel.appendChild(element('div', {className: 'report'}));
    Object.assign(this, {edit, applyFix});
  }

  show({out, err, file}) {
    const json = JSON.parse(out), notes = err.split('\n').filter(Boolean).map(line => element('p', {className: 'paint-warn'}, line));
    this.root.replaceChildren(verdictOf(json), ...notes, ...this.contents(json, file));
  }
}

class ExplainTab extends Tab {
  command = {words: ['explain', ...JSON_WITH_PAGE]};

  contents(explanation) { return sectionsOf(explanation, this.applyFix); }
}

class SweepTab extends Tab {
  command = {words: ['sweep', ...JSON_WITH_PAGE, '--curves', 'curves.json'], keep: 'curves.json'};
  #chart = new CurveChart();

  contents(sweep, file) {
    const {curves, worst} = JSON.parse(file), [summary, ...sections] = sectionsOf(sweep);
    const harms = sweep.harms.map(({seed, title, runs}) => ({seed, why: `${title} (${runs} of ${sweep.runs} runs)`}));
    const reasons = [...worst, ...harms], seeds = [...new Set(reasons.map(({seed}) => seed))].map(seed =>
      labelled(element('button', {onclick: () => this.edit([[['seed'], seed]])}, `Show seed ${seed}`),
        reasons.filter(one => one.seed === seed).map(({why}) => why).join('; ')));
    this.#chart.add(curves);
    return [summary, this.#chart.root, element('div', {id: 'worst'}, ...seeds), ...sections];
  }

  forget() { this.#chart.forget(); }
}

class DetailsTab extends Tab {
  command = {words: ['run', ...JSON_WITH_PAGE]};

  contents(run) {
    return [...sectionsOf(run), sectionOf('TRACE HASH', element('p', {}, element('code', {id: 'trace-hash'}, run.trace_hash),
      ` identifies this run's ${run.events.toLocaleString('en')} events. The same scenario and seed give the same hash on any machine.`))];
  }
}

export const TABS = {explain: ExplainTab, sweep: SweepTab, details: DetailsTab};
