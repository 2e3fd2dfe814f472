/* Carries the user's work over a reload or a visit to another page, in the tab's session storage. Text in the editor may
 * be a settings file in the wrong place, so a draft is stored only while the page is hidden or gone, and has no text
 * that the user deleted. */

/* A tab's history may hold several loaded copies of the page, and one must not overwrite another's draft. */
const PREFIX = 'raftsim-draft-', OWN_KEY = PREFIX + Date.now();

/* Removes the stored drafts, and returns them, the oldest first. */
export function takeDrafts(prefix = PREFIX) {
  try {
    return Object.keys(sessionStorage).filter(key => key.startsWith(prefix)).sort().map(key => {
      const draft = JSON.parse(sessionStorage.getItem(key));
      sessionStorage.removeItem(key);
      return draft;
    });
  } catch {
    return []; // The browser may deny storage.
  }
}

/* Returns false if storage is denied or full. */
function store(draft) {
  try {
    sessionStorage.setItem(OWN_KEY, JSON.stringify(draft));
    return true;
  } catch {
    return false;
  }
}

/* Stores `draft()` whenever the page may be unloaded. The browser asks the user first if `wouldLoseWork(isStored)`. */
export function keepDrafts(draft, wouldLoseWork) {
  /* A browser may discard a hidden page without another event. */
  const storeIfHidden = () => document.hidden ? store(draft()) : takeDrafts(OWN_KEY);
  storeIfHidden();
  document.addEventListener('visibilitychange', storeIfHidden);
  addEventListener('pagehide', () => store(draft()));
  addEventListener('beforeunload', event => {
    const isStored = store(draft());
    storeIfHidden(); // The user may stay.
    if (wouldLoseWork(isStored)) event.preventDefault();
  });
}
