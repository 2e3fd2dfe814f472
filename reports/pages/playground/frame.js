/* Shows the page that `raftsim plot` wrote in a sandboxed frame, under that page's own content policy. It exchanges
 * messages with ../picture/host.js inside the frame. */
import {element} from './dom.js';

export class PictureFrame {
  #shown = null;
  #loading = null;
  #view = null;

  /* `on` holds the callbacks fault(message), undo() and shown(). */
  constructor(parent, on) {
    this.parent = parent;
    addEventListener('message', ({source, data}) => {
      if (source && source === this.#loading?.contentWindow && data.ready) {
        this.#swap(data.height);
        on.shown();
      }
      if (!source || source !== this.#shown?.contentWindow) return;
      if (data.view) this.#view = data.view;
      if (data.height) this.#shown.height = data.height;
      if (data.fault) on.fault(data);
      if (data.undo) on.undo();
    });
  }

  /* The new frame loads out of sight, so that the picture does not flicker. With `restart`, it
   * plays the worst outage. Otherwise it keeps the cursor and zoom of the old one. */
  show(html, restart) {
    this.cancel();
    const name = `raftsim-playground:${JSON.stringify(restart || !this.#view ? {plays: true} : {view: this.#view})}`;
    this.#loading = element('iframe', {className: 'loading', title: 'The election', name, sandbox: 'allow-scripts allow-downloads',
      height: this.#shown?.height ?? 900, srcdoc: html});
    this.parent.append(this.#loading);
  }

  get loading() { return Boolean(this.#loading); }

  cancel() {
    this.#loading?.remove();
    this.#loading = null;
  }

  #swap(height) {
    const hadFocus = document.activeElement === this.#shown;
    this.#shown?.remove();
    [this.#shown, this.#loading] = [this.#loading, null];
    Object.assign(this.#shown, {className: '', height});
    if (!hadFocus) return;
    this.#shown.focus({preventScroll: true});
    this.#shown.contentWindow.postMessage({focus: true}, '*');
  }
}
