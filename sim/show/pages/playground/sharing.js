/* Keeps the scenario in the address bar, and implements "Copy link" and "Download". */
import {$, download} from './dom.js';
import {valueAt} from './edits.js';
import {scenarioToFragment} from './link.js';

export class Sharing {
  /* `whyInvalid` promises what the user must do before the editor's text counts as valid, or ''. */
  constructor(version, editor, showMessage, whyInvalid) {
    Object.assign(this, {version, editor, whyInvalid});
    $('copy').onclick = async () => showMessage(await this.#copyLink());
    $('download').onclick = () => showMessage(this.#download());
  }

  /* Call this only while the editor's text is valid. */
  async updateLink() {
    const {editor} = this, {text} = editor, fragment = await scenarioToFragment(this.version, text);
    if (text === editor.text && !editor.isPrivate) history.replaceState(history.state, '', fragment);
  }

  /* The address must not go on naming an earlier scenario. */
  removeLink() {
    if (location.hash) history.replaceState(history.state, '', location.href.split('#')[0]);
  }

  async #copyLink() {
    const why = await this.whyInvalid();
    if (this.editor.isPrivate) return 'This scenario was made from your settings, so it is kept out of links. Download it instead.';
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
