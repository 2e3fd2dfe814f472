/* Makes the playground's clicks without a browser, so that a law can make thousands. It runs the picture's own scripts
 * on the pages of the native raftsim, and leaves out the drawing. */
import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {createContext, runInContext} from 'node:vm';
import {withChange} from '../../sim/show/pages/playground/edits.js';
import {folder, plot, top} from './pictures.js';

const SCRIPTS = ['data', 'words', 'instant', 'logs', 'choices', 'outcome', 'whatif', 'host'];
const DRAWING = ['$', 'setText', 'pause', 'autoplay', 'moveView', 'keepCursorInView'];

const picture = createContext({window: null, parent: null, atob, Blob, Response, DecompressionStream, TextDecoder});
runInContext(SCRIPTS.map(name => readFileSync(new URL(`sim/show/pages/picture/${name}.js`, top), 'utf8')).join('\n'), picture);
Object.assign(picture, Object.fromEntries(DRAWING.map(name => [name, () => {}])), {
  readPage: async html => ({run: await picture.unpackRun(/id="data">([^<]*)/.exec(html)[1])}),
  showEditedScenario: (scene, {run}, cursor) => Object.assign(scene, {run, cursor}),
});

function pageOf(scenario) {
  const file = join(folder, 'clicked.json');
  writeFileSync(file, scenario);
  return readFileSync(new URL(plot(file)), 'utf8');
}

/* A click returns the page's refusal, or ''. Times are in microseconds. */
export class Clicker {
  view = {from: 0, to: 1};
  scale = {place: () => 0};
  cursor = 0;

  static async open(scenario) {
    return Object.assign(new Clicker(), {scenario}, await picture.readPage(pageOf(scenario)));
  }

  copy() { return Object.assign(new Clicker(), this); }
  wait(time) { this.cursor = Math.min(this.cursor + Math.ceil(time), this.run.facts.end); }
  get cluster() { return picture.clusterAt(this.run, this.cursor); }
  choices(target) { return [...picture.choicesFor(this.run, this.cursor, target)]; }

  choose({action}, lasts = null) {
    const change = picture.changeToAdd(this.run, action, picture.actionStartTime(this.run, this.cursor), lasts);
    return this.#click(() => picture.changeScenario(this, change, false));
  }

  crashLeader() { return this.#click(() => picture.actOnLeader(this, 'crash')); }
  write() { return this.#click(() => picture.actOnLeader(this, 'propose')); }
  start() { return this.#click(() => picture.startNode(this)); }

  async #click(act) {
    let tried;
    picture.askPlayground = ({try: change}) => change ? {html: pageOf(tried = withChange(this.scenario, change))} : this.scenario = tried;
    return act();
  }
}
