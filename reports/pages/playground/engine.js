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
   * message} on failure, or to {} if a later command cancels this one. */
  run(command, limitSeconds, onProgress) {
    this.stop();
    this.#worker ??= new Worker(this.workerUrl);
    return new Promise(resolve => {
      const timer = setTimeout(() => this.stop(`Stopped after ${limitSeconds} s, which is this page's limit. ` +
        'Shorten the scenario, or download it and run raftsim on your machine.'), limitSeconds * 1000);
      this.#finish = outcome => {
        clearTimeout(timer);
        this.#finish = null;
        resolve(outcome);
      };
      this.#worker.onmessage = ({data}) => data.progress ? onProgress(data.progress) : this.#finish(data);
      this.#worker.onerror = () => this.stop('The browser could not run raftsim in a worker.');
      this.#worker.postMessage({module: this.module, command});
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
