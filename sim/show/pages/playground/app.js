/* Connects the playground's parts. The editor owns the scenario, and each edit reruns the command of the open tab. */
import {ClusterTest} from './cluster/view.js';
import {$, element} from './dom.js';
import {keepDrafts, takeDrafts} from './draft.js';
import {Editor} from './editor.js';
import {withChange, withValues} from './edits.js';
import {Engine} from './engine.js';
import {exampleRemovals} from './examples.js';
import {PlotFrame} from './frame.js';
import {gunzipBase64, parseFragment} from './link.js';
import {Navigation} from './navigation.js';
import {fillPicker} from './picker.js';
import {Sharing} from './sharing.js';
import {TABS} from './tabs/tabs.js';
import {WELCOME} from './welcome.js';

const PLOT_LIMIT_S = 20, TAB_LIMIT_S = 120, STATUS_REFUSED = 2;
const PLOT = {words: ['plot', '--out', '.'], keep: '.html'};

const showMessage = (...parts) => $('message').replaceChildren(...parts.filter(Boolean));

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
  #failure = ''; // The message about the latest command that failed or was stopped.
  #tried = null; // The scenario text of the latest click, which is not in the editor yet.
  #refreshing = null; // The promise of the latest refresh, until it has finished.

  constructor(module, catalogue) {
    this.version = catalogue.version;
    this.examples = catalogue.scenarios.map(({text}) => text);
    this.engines = {plot: new Engine(module, WORKER_SOURCE), tab: new Engine(module, WORKER_SOURCE)};
    this.editor = new Editor($('editor'), catalogue.schema, isOtherScenario => this.#onScenarioEdited(isOtherScenario));
    this.navigation = new Navigation(this.editor, (view, contents) => this.#arriveAt(view, contents));
    this.sharing = new Sharing(this.version, this.editor, showMessage, () => this.#whyInvalid());
    this.frame = new PlotFrame($('election'), {
      settle: () => this.#settle(), try: change => this.#tryChange(change), keep: () => this.#keepChange(), undo: () => this.editor.undo(),
    });
    this.tabs = {election: {command: PLOT, show: result => this.#showPlot(result)}};
    for (const [name, Tab] of Object.entries(TABS))
      this.tabs[name] = new Tab($(name), {edit: values => this.#editFromTab(values), applyFix: values => this.#applyFix(values)});
    this.resetPicker = fillPicker(catalogue, text => this.#load({text}));
    this.clusterTest = new ClusterTest($('cluster-test'), {catalogue, engine: new Engine(module, WORKER_SOURCE),
      openRun: (text, {fromSettings, note}) => {
        this.#load({text, isPrivate: fromSettings});
        showMessage(note, ' ', element('button', {className: 'link', onclick: $('show-cluster-test').onclick}, 'Back to the table'));
        scrollTo(0, 0);
      }});
    this.#listenToControls();
  }

  #listenToControls() {
    for (const tab of Object.keys(this.tabs)) $(`show-${tab}`).onclick = () => this.#openTab(tab);
    for (const view of ['simulation', 'cluster-test']) $(`show-${view}`).onclick = () => this.#goTo(view);
    $('edit').onclick = () => expand($('edit'));
    $('more').onclick = () => {
      this.frame.showAllControls(expand($('more')));
      if (this.#tab !== 'election') this.#openTab('election');
    };
    $('again').onclick = () => this.#refresh();
    $('stop').onclick = () => Object.values(this.engines).forEach(engine => engine.stop('Stopped.'));
    $('undo').onclick = () => this.editor.undo();
  }

  /* ---- moving between views and scenarios ---- */

  async start() {
    const {editor, navigation, clusterTest: {form}} = this, linked = await this.#readAddress();
    const drafts = takeDrafts(), latest = drafts.at(-1), lastShown = latest?.kept.at(-1);
    navigation.entries = drafts.flatMap(({entries}) => entries);
    /* Entering the same address again makes a new entry. */
    const remembered = navigation.remembered ?? (latest?.address === location.href && lastShown);
    const {contents = {text: WELCOME}, remark} = remembered ? {contents: remembered} : linked;
    editor.reset([...drafts.flatMap(({kept}) => kept), contents]);
    if (latest) form.draft = latest.form;
    keepDrafts(() => ({address: location.href, kept: editor.kept, entries: navigation.entries, form: form.draft}),
      isStored => form.wouldLoseWork(isStored) || (!isStored && editor.steps > 0));
    this.resetPicker();
    this.#showView(navigation.view);
    this.#openTab('election');
    showMessage(remark, remark && ' ', !remembered && editor.steps && 'Undo brings back the scenario that you had open before.');
  }

  /* Returns the `contents` of the link in the address bar, if there is one, and perhaps a `remark` on it. */
  async #readAddress() {
    if (!location.hash) return {};
    const link = await parseFragment(location.hash);
    if (!link) return {contents: {text: WELCOME}, remark: 'This link is damaged or too large, so the page shows a healthy cluster instead.'};
    return {contents: {text: link.scenario},
      remark: link.version === this.version ? '' : `This link is from raftsim ${link.version}. This page has ${this.version}, so its run may differ.`};
  }

  #showView(view) {
    if (view !== 'simulation') this.frame.pause();
    openPanel('views', view);
  }

  #goTo(view) {
    if (view !== this.navigation.view) this.navigation.addEntry(view);
    this.#showView(view);
  }

  /* The table has no scenario of its own, so going back to it leaves the editor alone. */
  async #arriveAt(view, remembered) {
    this.#showView(view);
    if (view === 'simulation') {
      const {contents, remark} = remembered ? {contents: remembered} : await this.#readAddress();
      if (contents) this.editor.load(contents);
      if (remark) showMessage(remark);
    }
    this.#refresh(); // This also brings the address up to date.
  }

  /* ---- changing the scenario ---- */

  #load(contents) {
    if (contents.text !== this.editor.text || this.navigation.view !== 'simulation') this.navigation.addEntry('simulation');
    this.#showView('simulation');
    this.editor.load(contents);
    this.#isNew = true;
    delete this.#sourceOf.election;
    this.#openTab('election');
  }

  #forgetResults() {
    this.#isNew = true;
    this.#sourceOf = {};
    for (const tab of Object.values(this.tabs)) tab.forget?.();
  }

  /* Plots the scenario with a change from a click, and leaves the editor alone. Returns {html, note} or {refusal}. */
  async #tryChange(change) {
    if (this.#sourceOf.election !== this.editor.text) return {refusal: 'This picture is of an earlier edit. Fix or undo that edit first.'};
    const {text} = this.editor, {edits, note} = exampleRemovals(text, this.examples);
    this.#tried = withValues(withChange(text, change), edits);
    const {result, errors, failure} = await this.#execute(PLOT, this.#tried);
    return {html: result?.file, refusal: errors?.replace(/^\S+:\d+:\d+: /gm, '') ?? failure, note};
  }

  /* Puts the tried change into the editor, because the picture is about to show it. Returns false if it is outdated. */
  #keepChange() {
    if (!this.#tried) return false;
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

  #applyFix(values) {
    const {edits, note} = exampleRemovals(this.editor.text, this.examples);
    this.#editFromTab([...values, ...edits]);
    showMessage(note);
  }

  #onScenarioEdited(isOtherScenario) {
    this.#tried = null;
    if (isOtherScenario) {
      this.resetPicker();
      this.#forgetResults();
    }
    showMessage();
    this.engines.plot.stop();
    this.#refresh();
  }

  /* ---- running commands ---- */

  /* Returns {result}, {errors} if the scenario is invalid, {failure}, or {} if a later command took over. */
  async #execute(command, scenario) {
    /* raftsim erases its progress when a phase ends, and the next phase may report none. */
    const show = progress => { $('progress').textContent = `${command.words[0]}: ${progress || 'preparing the result'}`; };
    if ($('message').textContent === this.#failure) showMessage();
    const [engine, limit] = command === PLOT ? [this.engines.plot, PLOT_LIMIT_S] : [this.engines.tab, TAB_LIMIT_S];
    const running = engine.run({...command, scenario}, limit, show);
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
    this.engines.tab.stop();
    if (this.editor.isPrivate) this.sharing.removeLink();
    const refreshing = this.#refreshing = Promise.resolve().then(async () => {
      if (refreshing !== this.#refreshing) return;
      await this.#runTab(this.#tab, this.editor.text).catch(error => showMessage(`Cannot show the result: ${error}`));
      if (refreshing === this.#refreshing) this.#refreshing = null;
      this.#showStatus();
    });
    this.#showStatus();
  }

  async #settle() {
    while (this.#refreshing) await this.#refreshing;
  }

  async #whyInvalid() {
    const hasRun = () => Object.values(this.#sourceOf).includes(this.editor.text);
    if (!hasRun()) await this.#settle(); // Until then, the errors that are shown belong to an earlier edit.
    if (hasRun()) return '';
    return $('errors').hasChildNodes() ? 'Fix the errors first' : 'Let a run finish first';
  }

  async #runTab(name, text) {
    if (this.#sourceOf[name] !== text) {
      const {result, errors, failure} = await this.#execute(this.tabs[name].command, text);
      if (failure) showMessage(this.#failure = failure);
      if (errors || failure) this.#showErrors(errors ?? '');
      if (!result) return;
      delete this.#sourceOf[name];
      await this.tabs[name].show(result);
      this.#sourceOf[name] = text;
    }
    if (text !== this.editor.text) return;
    this.#showErrors('');
    /* Text that raftsim refuses may be a settings file in the wrong place, so it stays out of the address bar. */
    if (location.hash || text !== WELCOME) await this.sharing.updateLink();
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
    $('output').ariaBusy = Boolean(this.#refreshing);
    $('running').hidden = !Object.values(this.engines).some(engine => engine.busy);
    $('outdated').hidden = Boolean(this.#refreshing) || !isStale(this.#tab);
    $('again').hidden = $('errors').hasChildNodes();
    $('undo').disabled = !this.editor.steps;
  }
}

async function main() {
  const [module, catalogue] = await Promise.all([
    gunzipBase64($('wasm').textContent).then(async blob => WebAssembly.compile(await blob.arrayBuffer())),
    gunzipBase64($('catalogue').textContent).then(async blob => JSON.parse(await blob.text()))]);
  $('licences').textContent = catalogue.licences;
  await new Playground(module, catalogue).start();
}
main().catch(error => showMessage(`raftsim cannot start in this browser: ${error.message}`));
