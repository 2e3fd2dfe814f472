/* Gives each view and each chosen scenario an entry in the browser's history, so that Back and Forward move within the
 * page. An entry's state is only {view, id}, because browsers write it to disk. Its scenario is kept in memory. */

export class Navigation {
  #left = new Map(); // from the id of an entry to the editor's contents when the user left that entry
  #id;

  /* `onArrive(view, contents)` is called after Back, Forward or a link to this page. `contents` is undefined if the
   * entry's scenario is not known. */
  constructor(editor, onArrive) {
    this.editor = editor;
    this.#adoptEntry();
    addEventListener('popstate', () => {
      this.#left.set(this.#id, editor.contents);
      this.#adoptEntry();
      onArrive(this.view, this.remembered);
    });
  }

  get view() { return history.state.view; }
  get remembered() { return this.#left.get(this.#id); }

  /* Lists [id, contents] for a draft. It leaves out texts that the user has edited since, as a draft must. */
  get entries() {
    const {contents, kept} = this.editor;
    return [...this.#left, [this.#id, contents]].filter(([, {text}]) => kept.some(one => one.text === text));
  }

  set entries(entries) { this.#left = new Map(entries); }

  addEntry(view) {
    this.#left.set(this.#id, this.editor.contents);
    history.pushState({view, id: this.#id = Math.random()}, '');
  }

  #adoptEntry() {
    if (!history.state?.id) history.replaceState({view: 'simulation', id: Math.random()}, '');
    this.#id = history.state.id;
  }
}
