/* "Test my cluster" runs `raftsim test --preset` on the form's contents, and shows each row as it arrives. */
import {element} from '../dom.js';
import {withValue} from '../edits.js';
import {commandWords, locateRefusal, shellCommand, splitAtFlags} from './fields.js';
import {ClusterForm} from './form.js';
import {ClusterResults} from './results.js';

const STATUS_INVALID_INPUT = 2, NO_TIME_LIMIT = 0;

/* A row's scenario is strict, so its run would fail on a weakness that the table only warns of. */
const scenarioOf = ({scenario, verdict}) => verdict === 'weakness' ? withValue(scenario, ['strict'], undefined) : scenario;

const describeRun = ({title, seed, runs, exceeds_redundancy}) => `This is one of the ${runs} runs of "${title}" (seed ${seed}). ` +
  (exceeds_redundancy ? 'An outage is expected here, so the table judges only lost data and the recovery.' : 'The table summarizes them all.');

export class ClusterTest {
  /* Fills the empty `section`. `openRun(scenario, {fromSettings, note})` shows a row's run. */
  constructor(section, {catalogue, engine, openRun}) {
    Object.assign(this, {engine, openRun});
    this.form = new ClusterForm(catalogue, {
      onChange: () => this.#outdate(),
      onTest: () => this.#test(),
      onStop: () => engine.stop('You stopped the test before it was complete.'),
    });
    this.results = new ClusterResults(text => this.#render(text));
    section.append(element('div', {className: 'columns'},
      element('div', {}, element('h2', {}, 'Test my cluster'),
        element('p', {className: 'hint'}, 'The test runs in this page. Your file is not sent or stored.'), this.form.element),
      this.results.element));
    document.ondragover = document.ondrop = event => {
      if (section.matches('.closed') || !event.dataTransfer.types.includes('Files')) return;
      event.preventDefault();
      if (event.type === 'drop') this.form.readFiles(event.dataTransfer.files);
    };
  }

  /* Returns the nodes for raftsim's output, in which each flag becomes a link to its field. */
  #render(text) {
    const linkTo = field => element('a', {href: '#', className: 'link', onclick: event => {
      event.preventDefault();
      this.form.focus(field);
    }}, field.label);
    return splitAtFlags(text, this.form.preset).map(part => typeof part === 'string' ? part : linkTo(part));
  }

  #outdate() {
    this.engine.stop();
    if (this.results.state !== 'empty') this.results.announce('outdated', 'No verdict', 'The form has changed. Run the test again.');
  }

  async #test() {
    const {form, results, engine} = this, {values, files} = form.read(), words = commandWords(values);
    let end;
    const onLine = line => {
      const data = JSON.parse(line);
      if (data.event === 'begin') results.begin(data, shellCommand(words), values.settings);
      else if (data.event === 'end') end = data;
      else if (data.page) results.addRow(data, () => this.openRun(scenarioOf(data), {fromSettings: files.length > 0, note: describeRun(data)}));
    };
    form.clearRefusal();
    form.running = true;
    results.clear('running', 'Testing', 'Reading the settings.');
    const {result, failure} = await engine.run({words: [...words, '--format', 'jsonl'], files}, NO_TIME_LIMIT, () => {}, onLine);
    form.running = engine.busy;
    if (result?.status === STATUS_INVALID_INPUT) {
      const {text, field, line} = locateRefusal(result.err, values);
      results.clear('refused', 'No verdict', `raftsim cannot test this as ${values.preset}. The form says why.`);
      form.refuse(this.#render(text), field, line);
    } else if (result && end) {
      results.end(end, result.err.trim());
    } else if (result || failure) {
      results.announce('stopped', 'No verdict', failure ?? `raftsim ended early. ${result.err}`);
    }
  }
}
