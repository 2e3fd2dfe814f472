/* Shows the output of `raftsim plot` in a sandboxed iframe, where that page's own Content Security Policy applies. This
 * class exchanges messages with ../picture/host.js, which runs inside the iframe. */
import {element} from './dom.js';

export class PlotFrame {
  #shown = null;
  #loading = null;
  #view = null;

  /* `on` holds the callbacks fault(message), undo() and shown(). */
  constructor(parent, on) {
    this.parent = parent;
    addEventListener('message', ({source, data}) => {
      if (source && source === this.#loading?.contentWindow && data.ready) {
        this.#swapInLoadedFrame(data.height);
        on.shown();
      }
      if (!source || source !== this.#shown?.contentWindow) return;
      if (data.view) this.#view = data.view;
      if (data.height) this.#shown.height = data.height;
      if (data.fault) on.fault(data);
      if (data.undo) on.undo();
    });
  }

  /* Loads `html` into a hidden iframe, which replaces the visible iframe when ready, to avoid flicker. With
   * `resetView`, the new plot plays the run's longest outage. Otherwise it keeps the previous plot's time cursor and
   * zoom. */
  show(html, resetView) {
    this.cancel();
    const name = `raftsim-playground:${JSON.stringify(resetView || !this.#view ? {plays: true} : {view: this.#view})}`;
    this.#loading = element('iframe', {className: 'loading', title: 'The election', name, sandbox: 'allow-scripts allow-downloads',
      height: this.#shown?.height ?? 900, srcdoc: html});
    this.parent.append(this.#loading);
  }

  get loading() { return Boolean(this.#loading); }

  cancel() {
    this.#loading?.remove();
    this.#loading = null;
  }

  #swapInLoadedFrame(height) {
    const hadFocus = document.activeElement === this.#shown;
    this.#shown?.remove();
    [this.#shown, this.#loading] = [this.#loading, null];
    Object.assign(this.#shown, {className: '', height});
    if (!hadFocus) return;
    this.#shown.focus({preventScroll: true});
    this.#shown.contentWindow.postMessage({focus: true}, '*');
  }
}
