/* Runs commands in a worker, one at a time, so that the page can stop any of them. */

export class Engine {
  #worker = null;
  #finish = null; // This function ends the running command. It is null while no command runs.

  constructor(module, workerSource) {
    this.module = module;
    this.workerUrl = URL.createObjectURL(new Blob([workerSource], {type: 'text/javascript'}));
  }

  get busy() { return Boolean(this.#finish); }

  /* Runs a command, stopping any that is still running. The promise resolves to {result} on success, to {failure:
   * message} on failure, or to {} if a later command cancels this one. A limit of 0 means none. `onLine` is optional;
   * see runCommand. */
  run(command, limitSeconds, onProgress, onLine) {
    this.stop();
    this.#worker ??= new Worker(this.workerUrl);
    return new Promise(resolve => {
      const timer = limitSeconds && setTimeout(() => this.stop(`Stopped after ${limitSeconds} s, which is this page's limit. ` +
        'Shorten the scenario, or download it and run raftsim on your machine.'), limitSeconds * 1000);
      this.#finish = outcome => {
        clearTimeout(timer);
        this.#finish = null;
        resolve(outcome);
      };
      this.#worker.onmessage = ({data}) => {
        if ('line' in data) onLine(data.line);
        else if ('progress' in data) onProgress(data.progress);
        else this.#finish(data);
      };
      this.#worker.onerror = () => this.stop('The browser could not run raftsim in a worker.');
      this.#worker.postMessage({module: this.module, command, wantsLines: Boolean(onLine)});
    });
  }

  stop(failure) {
    if (!this.#finish) return;
    this.#worker.onmessage = null;
    this.#worker.terminate();
    this.#worker = null;
    this.#finish(failure ? {failure} : {});
  }
}
