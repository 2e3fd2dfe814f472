/* Connects the playground's parts. The editor owns the scenario, and each edit reruns the command of the open tab. */
import {ClusterTest} from './cluster/view.js';
import {$, element} from './dom.js';
import {Editor} from './editor.js';
import {withChange, withValues} from './edits.js';
import {Engine} from './engine.js';
import {PlotFrame} from './frame.js';
import {gunzipBase64, parseFragment} from './link.js';
import {fillPicker} from './picker.js';
import {Sharing} from './sharing.js';
import {TABS} from './tabs/tabs.js';
import {WELCOME} from './welcome.js';

const PLOT_LIMIT_S = 20, TAB_LIMIT_S = 120, STATUS_REFUSED = 2;
const PLOT = {words: ['plot', '--out', '.'], keep: '.html'};

const showMessage = message => { $('message').textContent = message; };

/* Presses one of the buttons in `group`, and closes the panels of the others. */
function openPanel(group, id) {
  for (const button of $(group).querySelectorAll('[aria-controls]')) {
    const panel = $(button.getAttribute('aria-controls'));
    button.ariaPressed = panel.id === id;
    panel.classList.toggle('closed', panel.id !== id);
  }
}

/* Shows or hides the element that a button controls. Returns true if it is now shown. */
function expand(button, open = button.ariaExpanded !== 'true') {
  button.ariaExpanded = open;
  $(button.getAttribute('aria-controls')).hidden = !open;
  return open;
}

class Playground {
  #tab = 'election';
  #sourceOf = {}; // This maps each tab to the scenario text whose result it shows.
  #isNew = true; // True until a newly chosen scenario or seed is plotted, which resets the time cursor and zoom.
  #loadedAt = 0; // The editor's undo depth right after the current scenario was loaded.
  #tried = null; // The scenario text of the latest click, which is not in the editor yet.
  #refreshTimer = 0; // It is 0 once the latest refresh has finished.

  constructor(module, catalogue) {
    this.version = catalogue.version;
    this.engine = new Engine(module, WORKER_SOURCE);
    this.editor = new Editor($('editor'), catalogue.schema, () => queueMicrotask(() => this.#onScenarioEdited()));
    this.sharing = new Sharing(this.version, this.editor, showMessage);
    this.frame = new PlotFrame($('election'), {
      try: change => this.#tryChange(change), keep: change => this.#keepChange(change), undo: () => this.editor.undo(),
    });
    this.tabs = {election: {command: PLOT, show: result => this.#showPlot(result)}};
    for (const [name, Tab] of Object.entries(TABS)) this.tabs[name] = new Tab($(name), {edit: values => this.#editFromTab(values)});
    this.resetPicker = fillPicker(catalogue, text => this.#load(text));
    this.clusterTest = new ClusterTest($('cluster-test'), {catalogue, engine: new Engine(module, WORKER_SOURCE),
      openRun: (text, {fromSettings}) => {
        this.resetPicker();
        this.#load(text, fromSettings);
        scrollTo(0, 0);
      }});
    this.#listenToControls();
  }

  #listenToControls() {
    for (const tab of Object.keys(this.tabs)) $(`show-${tab}`).onclick = () => this.#openTab(tab);
    $('show-simulation').onclick = () => openPanel('views', 'simulation');
    $('show-cluster-test').onclick = () => {
      this.frame.pause();
      openPanel('views', 'cluster-test');
    };
    $('edit').onclick = () => expand($('edit'));
    $('more').onclick = () => {
      this.frame.showAllControls(expand($('more')));
      if (this.#tab !== 'election') this.#openTab('election');
    };
    $('again').onclick = () => this.#refresh();
    $('stop').onclick = () => this.engine.stop('Stopped.');
    $('undo').onclick = () => this.editor.undo();
    addEventListener('hashchange', () => this.openLink());
  }

  /* ---- changing the scenario ---- */

  async openLink() {
    const link = location.hash && await parseFragment(location.hash);
    this.resetPicker();
    this.sharing.isPrivate = false;
    this.editor.reset(link ? link.scenario : WELCOME);
    this.#showNewScenario();
    if (link === null) showMessage('This link is damaged or too large, so the page shows a healthy cluster instead.');
    else if (link && link.version !== this.version) showMessage(`This link is from raftsim ${link.version}. This page has ${this.version}, so its run may differ.`);
  }

  #load(text, isPrivate = false) {
    /* Undo must not bring a private scenario back once links are written again. */
    if (isPrivate || this.sharing.isPrivate) this.editor.reset(text);
    else this.editor.change(text);
    if (isPrivate) this.sharing.leaveLink();
    this.sharing.isPrivate = isPrivate;
    this.#showNewScenario();
  }

  #showNewScenario() {
    this.#forgetResults();
    this.#loadedAt = this.editor.steps;
    showMessage('');
    openPanel('views', 'simulation');
    this.#openTab('election');
  }

  #forgetResults() {
    this.#isNew = true;
    this.#sourceOf = {};
    for (const tab of Object.values(this.tabs)) tab.forget?.();
  }

  /* Plots the scenario with a change from a click, and leaves the editor alone. Returns {html} or {refusal}. */
  async #tryChange(change) {
    if (this.#sourceOf.election !== this.editor.text) return {refusal: 'This picture is of an earlier edit. Fix or undo that edit first.'};
    this.#tried = withChange(this.editor.text, change);
    const {result, errors, failure} = await this.#execute(PLOT, this.#tried);
    return {html: result?.file, refusal: errors?.replace(/^\S+:\d+:\d+: /gm, '') ?? failure};
  }

  /* Puts the change into the editor, because the picture is about to show it. Returns false if it is outdated. */
  #keepChange(change) {
    if (!this.#tried || withChange(this.editor.text, change) !== this.#tried) return false;
    this.editor.change(this.#sourceOf.election = this.#tried);
    return true;
  }

  #editFromTab(values) {
    this.#isNew = true;
    delete this.#sourceOf.election;
    this.editor.change(withValues(this.editor.text, values));
    this.#openTab('election');
    $('show-election').focus();
  }

  #onScenarioEdited() {
    this.#tried = null;
    if (this.editor.steps < this.#loadedAt) {
      this.#loadedAt = 0;
      this.resetPicker();
      this.#forgetResults();
    }
    showMessage('');
    this.sharing.updateLink();
    this.#refresh();
  }

  /* ---- running commands ---- */

  /* Returns {result}, {errors} if the scenario is invalid, {failure}, or {} if a later command took over. */
  async #execute(command, scenario) {
    const show = progress => { $('progress').textContent = `${command.words[0]}: ${progress}`; };
    const running = this.engine.run({...command, scenario}, command === PLOT ? PLOT_LIMIT_S : TAB_LIMIT_S, show);
    show('running');
    this.#showStatus();
    const {result, failure} = await running;
    this.#showStatus();
    if (!result) return {failure};
    if (result.status === STATUS_REFUSED) return {errors: result.err};
    return (command.keep ? result.file : result.out) ? {result} : {failure: result.err.trim()};
  }

  #openTab(tab) {
    this.#tab = tab;
    if (tab !== 'election') this.frame.pause();
    openPanel('tabs', tab);
    this.#refresh();
  }

  /* Brings the open tab up to date with the editor. Calls within one event lead to a single run. */
  #refresh() {
    this.engine.stop();
    clearTimeout(this.#refreshTimer);
    const timer = this.#refreshTimer = setTimeout(async () => {
      await this.#runTab(this.#tab, this.editor.text);
      if (timer === this.#refreshTimer) this.#refreshTimer = 0;
      this.#showStatus();
    });
    this.#showStatus();
  }

  async #runTab(name, text) {
    if (this.#sourceOf[name] === text) return this.#showErrors('');
    const {result, errors, failure} = await this.#execute(this.tabs[name].command, text);
    if (failure) showMessage(failure);
    if (result || errors) this.#showErrors(errors);
    if (!result) return undefined;
    delete this.#sourceOf[name];
    await this.tabs[name].show(result);
    this.#sourceOf[name] = text;
    return undefined;
  }

  /* ---- showing results ---- */

  #showPlot({file}) {
    const shown = this.frame.show(file, this.#isNew);
    this.#isNew = false;
    return shown;
  }

  #showErrors(stderr) {
    if (stderr) expand($('edit'), true);
    $('errors').replaceChildren(...this.editor.markErrors(stderr).map(error => element('li', {},
      error.line ? element('button', {className: 'link', onclick: () => this.editor.select(error)}, `Line ${error.line}`) : '',
      `${error.line ? ': ' : ''}${error.message}`)));
  }

  /* Dims and labels results from before the latest edit, so that an old verdict is not taken for the current one. */
  #showStatus() {
    const isStale = tab => this.#sourceOf[tab] !== this.editor.text;
    for (const tab of Object.keys(this.tabs)) $(tab).classList.toggle('stale', isStale(tab));
    for (const tab of Object.keys(TABS)) $(tab).inert = isStale(tab);
    $('output').ariaBusy = this.#refreshTimer > 0;
    $('running').hidden = !this.engine.busy;
    $('outdated').hidden = this.#refreshTimer > 0 || !isStale(this.#tab);
    $('again').hidden = $('errors').hasChildNodes();
    $('undo').disabled = !this.editor.steps;
  }
}

async function main() {
  const [module, catalogue] = await Promise.all([
    gunzipBase64($('wasm').textContent).then(async blob => WebAssembly.compile(await blob.arrayBuffer())),
    gunzipBase64($('catalogue').textContent).then(async blob => JSON.parse(await blob.text()))]);
  await new Playground(module, catalogue).openLink();
}
main().catch(error => showMessage(`raftsim cannot start in this browser: ${error.message}`));
