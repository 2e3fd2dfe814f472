/* Keeps the scenario in the address bar, and implements "Copy link" and "Download". */
import {$, download} from './dom.js';
import {valueAt} from './edits.js';
import {scenarioToFragment} from './link.js';

export class Sharing {
  /* True while the scenario comes from a user's settings file. Such a scenario never enters a URL. */
  isPrivate = false;

  /* `whyInvalid` promises what the user must do before the editor's text counts as valid, or ''. */
  constructor(version, editor, showMessage, whyInvalid) {
    Object.assign(this, {version, editor, whyInvalid});
    $('copy').onclick = async () => showMessage(await this.#copyLink());
    $('download').onclick = () => showMessage(this.#download());
  }

  /* Starts a new history entry without a scenario, so that Back returns to the user's last edit. */
  leaveLink() {
    if (location.hash) history.pushState(null, '', location.href.split('#')[0]);
  }

  async updateLink() {
    if (this.isPrivate) return;
    const {text} = this.editor, fragment = await scenarioToFragment(this.version, text);
    if (text === this.editor.text) history.replaceState(null, '', fragment);
  }

  async #copyLink() {
    const why = await this.whyInvalid();
    if (this.isPrivate) return 'This scenario was made from your settings, so it is kept out of links. Download it instead.';
    if (why) return `${why}: only a valid scenario goes into a link.`;
    await this.updateLink();
    const local = location.protocol === 'file:' ? ' It opens this file, so others need their own copy of the page.' : '';
    try {
      await navigator.clipboard.writeText(location.href);
      return `Copied the link.${local}`;
    } catch {
      return `Copy the link from the address bar.${local}`;
    }
  }

  #download() {
    const {text} = this.editor, stem = String(valueAt(text, 'name') ?? '').replace(/[^\w.-]+/g, '-').replace(/^[.-]+/, '');
    const name = `${stem.slice(0, 80) || 'scenario'}.json`;
    download(name, text);
    return `Saved ${name}. To check it in CI, run: raftsim test ${name}`;
  }
}
