/* Gives each view an entry in the browser's history, so that Back and Forward move within the page. An entry's state is
 * only {view, id}, because browsers write it to disk. The scenario that an entry showed is kept in memory. */

export class Navigation {
  #left = new Map(); // from the id of an entry to the editor's contents when the user left that entry
  #id;

  /* `onArrive(view, contents)` is called after Back, Forward or a link to this page. `contents` is undefined if the
   * entry was not visited since the page was loaded. */
  constructor(editor, onArrive) {
    this.editor = editor;
    this.#adoptEntry();
    addEventListener('popstate', () => {
      this.#left.set(this.#id, editor.contents);
      this.#adoptEntry();
      onArrive(this.view, this.#left.get(this.#id));
    });
  }

  get view() { return history.state.view; }

  /* Starts a new entry, unless the view is open already. */
  goTo(view) {
    if (view === this.view) return;
    this.#left.set(this.#id, this.editor.contents);
    history.pushState({view, id: this.#id = Math.random()}, '');
  }

  #adoptEntry() {
    if (!history.state?.id) history.replaceState({view: 'simulation', id: Math.random()}, '');
    this.#id = history.state.id;
  }
}
