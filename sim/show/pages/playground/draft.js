/* Carries the user's work over a reload, in the tab's session storage. Text in the editor may be a settings file in the
 * wrong place, so a draft is stored only while the page is hidden or gone, and has no undo history. */

const KEY = 'raftsim-draft';

const wasReloaded = () => performance.getEntriesByType('navigation')[0]?.type === 'reload';

/* Removes the stored draft. Returns it if it was stored at the present address, or before a reload. A reload
 * keeps the old address if an edit's link arrives a moment too late. */
export function takeDraft() {
  try {
    const {address, draft} = JSON.parse(sessionStorage.getItem(KEY)) ?? {};
    sessionStorage.removeItem(KEY);
    return address === location.href || wasReloaded() ? draft : undefined;
  } catch {
    return undefined; // The browser may deny storage.
  }
}

/* Returns false if storage is denied or full. */
function store(draft) {
  try {
    sessionStorage.setItem(KEY, JSON.stringify({address: location.href, draft}));
    return true;
  } catch {
    return false;
  }
}

/* Stores `draft()` whenever the page may be unloaded. The browser asks the user first if `wouldLoseWork(isStored)`. */
export function keepDrafts(draft, wouldLoseWork) {
  /* A browser may discard a hidden page without another event. */
  document.addEventListener('visibilitychange', () => document.hidden ? store(draft()) : takeDraft());
  addEventListener('pagehide', () => store(draft()));
  addEventListener('beforeunload', event => {
    const isStored = store(draft());
    takeDraft(); // The user may stay.
    if (wouldLoseWork(isStored)) event.preventDefault();
  });
}
