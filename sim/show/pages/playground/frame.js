/* Shows the output of `raftsim plot` in a sandboxed iframe, where that page's own Content Security Policy applies. The
 * iframe is loaded once. After that, this class exchanges messages with ../picture/host.js, which runs inside it. */
import {element} from './dom.js';

export class PlotFrame {
  #frame = element('iframe', {title: 'The election', name: 'raftsim-playground', sandbox: 'allow-scripts allow-downloads', height: 900});
  #parent;
  #ready;

  /* `on` holds a callback for each request of the picture: settle(), try(change), keep() and undo(). Each returns
   * the reply. */
  constructor(parent, on) {
    const handlers = {...on, height: height => { this.#frame.height = height; }};
    this.#parent = parent;
    this.#ready = new Promise(resolve => { handlers.ready = resolve; });
    addEventListener('message', async ({source, data, ports}) => {
      if (!source || source !== this.#frame.contentWindow) return;
      const [[name, value]] = Object.entries(data);
      ports[0].postMessage(await handlers[name](value));
    });
  }

  /* Resolves when the run in the page `html` is shown. Unless `isNew`, the picture keeps its time cursor and zoom. */
  show(html, isNew) {
    if (!this.#frame.isConnected) this.#parent.append(Object.assign(this.#frame, {srcdoc: html}));
    const {port1, port2} = new MessageChannel();
    this.#post({html, isNew}, port2);
    return new Promise((resolve, reject) => { port1.onmessage = ({data: failure}) => failure ? reject(failure) : resolve(); });
  }

  showAllControls(allControls) { this.#post({allControls}); }
  pause() { this.#post({pause: true}); }

  async #post(message, ...ports) {
    await this.#ready;
    this.#frame.contentWindow.postMessage(message, '*', ports);
  }
}
