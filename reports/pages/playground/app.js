/* Connects the playground's parts. Each edit runs `raftsim plot`; the other tabs run their command on request. */
import {CurveChart} from './curve.js';
import {$, columnsOf, download, element, showOutput} from './dom.js';
import {Editor} from './editor.js';
import {changesToAddToTimeline, changesToSetKey, valueAt} from './edits.js';
import {Engine} from './engine.js';
import {PlotFrame} from './frame.js';
import {parseFragment, gunzipBase64, scenarioToFragment} from './link.js';
import {fillPicker} from './picker.js';

const PLOT_LIMIT_S = 20, TAB_LIMIT_S = 120, STATUS_REFUSED = 2;
const TAB_COMMANDS = {
  details: {words: ['run', '-v']},
  explain: {words: ['explain']},
  sweep: {words: ['sweep', '--curves', 'curves.json'], keep: 'curves.json'},
};

const showMessage = message => { $('message').textContent = message; };

class Playground {
  #tab = 'election';
  #sourceOf = {}; // This maps each tab to the scenario text whose result it shows.
  #resetView = true; // True after choosing another scenario or seed: the next plot resets its time cursor and zoom.
  #loadedAt = 0; // The editor's undo depth right after the current scenario was loaded.
  #plotTimer = 0;
  #fragment = '';

  constructor(module, catalogue) {
    this.catalogue = catalogue;
    this.engines = {plot: new Engine(module, WORKER_SOURCE), tab: new Engine(module, WORKER_SOURCE)};
    this.editor = new Editor($('editor'), catalogue.schema, () => this.#onScenarioEdited());
    this.chart = new CurveChart();
    this.frame = new PlotFrame($('election'), {
      fault: message => this.#addFault(message),
      undo: () => this.#undo(),
      shown: () => {
        this.#resetView = false;
        this.#markResultCurrent('election', this.editor.text);
      },
    });
    this.resetPicker = fillPicker(catalogue, text => this.#load(text));
    for (const tab of ['election', ...Object.keys(TAB_COMMANDS)]) $(`show-${tab}`).onclick = () => this.#openTab(tab);
    $('again').onclick = () => this.#tab === 'election' ? this.#plot() : this.#openTab(this.#tab);
    $('stop').onclick = () => Object.values(this.engines).forEach(engine => engine.stop('Stopped.'));
    $('edit').onclick = () => { $('edit').ariaExpanded = $('scenario').classList.toggle('open'); };
    $('undo').onclick = () => this.#undo();
    $('copy').onclick = () => this.#copyLink();
    $('download').onclick = () => this.#download();
    addEventListener('hashchange', () => this.openLink());
  }

  /* ---- changing the scenario ---- */

  async openLink() {
    const {hash} = location, {version, scenarios} = this.catalogue, link = hash && await parseFragment(hash);
    if (hash && hash === this.#fragment) return;
    this.resetPicker(link ? '' : 'split-vote');
    this.#load(link ? link.scenario : scenarios.find(({name}) => name === 'split-vote').text);
    if (link === null) showMessage('This link is damaged or too large, so the page shows the split vote instead.');
    else if (link && link.version !== version) showMessage(`This link is from raftsim ${link.version}. This page has ${version}, so its run may differ.`);
  }

  #load(text) {
    this.#resetForNewScenario();
    this.editor.replace(text);
    this.#loadedAt = this.editor.steps;
    this.#openTab('election');
  }

  /* Forgets the previous scenario's sweep results, and makes the next plot start with a fresh time cursor and zoom. */
  #resetForNewScenario() {
    this.#resetView = true;
    this.#loadedAt = 0;
    delete this.#sourceOf.sweep;
    this.chart.forget();
  }

  /* Adds a fault to the timeline. */
  #addFault({fault, endless}) {
    const {text} = this.editor;
    if (this.#sourceOf.election !== text) return showMessage('This picture is of an earlier edit, so the fault was not added.');
    this.editor.change(changesToAddToTimeline(text, fault));
    return showMessage(`Added "${fault.do}" at ${fault.at}${endless ? ' with no end' : ''}.`);
  }

  #showSeed(seed) {
    if (this.#sourceOf.sweep !== this.editor.text) return showMessage('This sweep is of an earlier edit. Run it again first.');
    this.#resetView = true;
    this.editor.change(changesToSetKey(this.editor.text, 'seed', seed));
    this.#markResultCurrent('sweep', this.editor.text); // The sweep stays valid: it ignores the scenario's seed.
    this.#openTab('election');
    $('show-election').focus();
    return showMessage(`Set the scenario's seed to ${seed}.`);
  }

  #undo() {
    if (!this.editor.steps) return;
    this.editor.undo();
    showMessage('Undid the last change.');
  }

  #onScenarioEdited() {
    for (const engine of Object.values(this.engines)) engine.stop();
    this.frame.cancel();
    if (this.editor.steps < this.#loadedAt) {
      this.resetPicker('');
      this.#resetForNewScenario();
    }
    showMessage('');
    $('undo').ariaDisabled = !this.editor.steps;
    this.#markStaleResults();
    clearTimeout(this.#plotTimer);
    this.#plotTimer = setTimeout(() => this.#plot()); // Defer: the editor is still applying the change.
  }

  /* ---- running commands ---- */

  /* Runs a raftsim command on the editor's scenario and returns the result. On failure, shows the error and returns
   * null. */
  async #execute(kind, command, limitSeconds) {
    const show = progress => { $('progress').textContent = `${command.words[0]}: ${progress}`; };
    const running = this.engines[kind].run({...command, scenario: this.editor.text}, limitSeconds, show);
    show('running');
    this.#markStaleResults();
    const {result, failure} = await running;
    const refused = result?.status === STATUS_REFUSED, empty = result && !(command.keep ? result.file : result.out);
    if (failure || (empty && !refused)) showMessage(failure ?? result.err.trim());
    if (refused || (result && kind === 'plot')) this.#showErrors(refused ? result.err : '');
    this.#markStaleResults();
    return empty || refused ? null : result ?? null;
  }

  async #plot() {
    this.#updateLink();
    const result = await this.#execute('plot', {words: ['plot', '--out', '.'], keep: '.html'}, PLOT_LIMIT_S);
    if (result) this.frame.show(result.file, this.#resetView);
    this.#markStaleResults();
  }

  async #openTab(tab) {
    const {text} = this.editor, output = $(`${tab}-output`);
    this.#tab = tab;
    for (const button of $('tabs').querySelectorAll('[aria-controls]')) {
      const open = button.id === `show-${tab}`;
      button.ariaPressed = open;
      $(button.getAttribute('aria-controls')).classList.toggle('closed', !open);
    }
    this.#markStaleResults();
    if (tab === 'election' || this.#sourceOf[tab] === text) return;
    const result = await this.#execute('tab', {...TAB_COMMANDS[tab], columns: Math.min(100, columnsOf(output))}, TAB_LIMIT_S);
    if (!result) return;
    showOutput(output, result.err + result.out);
    if (tab === 'sweep') this.#showSweep(JSON.parse(result.file));
    this.#markResultCurrent(tab, text);
  }

  /* ---- showing results ---- */

  #showSweep(sweep) {
    $('chart').hidden = !sweep.curves.length;
    this.chart.add(sweep);
    $('worst').replaceChildren(...sweep.worst.map(({seed, why}) =>
      element('li', {}, element('button', {className: 'link', onclick: () => this.#showSeed(seed)}, `Show seed ${seed}`), `: ${why}`)));
  }

  #showErrors(stderr) {
    $('errors').replaceChildren(...this.editor.markErrors(stderr).map(error => element('li', {},
      error.line ? element('button', {className: 'link', onclick: () => this.editor.select(error)}, `Line ${error.line}`) : '',
      `${error.line ? ': ' : ''}${error.message}`)));
  }

  #markResultCurrent(tab, text) {
    this.#sourceOf[tab] = text;
    this.#markStaleResults();
  }

  /* Dims and labels results computed before the latest edit, so that an old verdict is not taken for the current
   * one. */
  #markStaleResults() {
    const {text} = this.editor, busy = Object.values(this.engines).some(engine => engine.busy);
    for (const panel of document.querySelectorAll('.panel')) panel.classList.toggle('stale', this.#sourceOf[panel.id] !== text);
    $('running').hidden = !busy;
    $('outdated').hidden = busy || this.frame.loading || this.#sourceOf[this.#tab] === text;
  }

  /* ---- sharing ---- */

  async #updateLink() {
    const {text} = this.editor, fragment = await scenarioToFragment(this.catalogue.version, text);
    if (text === this.editor.text && (location.hash || this.editor.steps)) history.replaceState(null, '', this.#fragment = fragment);
    return new URL(fragment, location).href;
  }

  async #copyLink() {
    const link = await this.#updateLink(), local = location.protocol === 'file:' ? ' It opens this file, so others need their own copy of the page.' : '';
    try {
      await navigator.clipboard.writeText(link);
      showMessage(`Copied the link.${local}`);
    } catch {
      history.replaceState(null, '', link);
      showMessage(`Copy the link from the address bar.${local}`);
    }
  }

  #download() {
    const {text} = this.editor, name = `${String(valueAt(text, 'name') ?? '').replace(/[^\w.-]+/g, '-').replace(/^[.-]+/, '').slice(0, 80) || 'scenario'}.json`;
    download(name, text);
    showMessage(`Saved ${name}. To check it in CI, run: raftsim test ${name}`);
  }
}

async function main() {
  const [module, catalogue] = await Promise.all([
    gunzipBase64($('wasm').textContent).then(async blob => WebAssembly.compile(await blob.arrayBuffer())),
    gunzipBase64($('catalogue').textContent).then(async blob => JSON.parse(await blob.text()))]);
  await new Playground(module, catalogue).openLink();
}
main().catch(error => showMessage(`raftsim cannot start in this browser: ${error.message}`));
