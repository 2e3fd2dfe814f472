/* Connects this page, the plot of a run, to the playground, which shows each plot in a new iframe. The playground
 * passes the previous plot's time cursor and zoom in the iframe's name. Outside the playground, no messages are sent or
 * received. */

const FRAME_NAME_PREFIX = 'raftsim-playground:';
const inPlayground = window !== parent && window.name.startsWith(FRAME_NAME_PREFIX);

function postToPlayground(message) {
  if (inPlayground) parent.postMessage(message, '*');
}

/* Sets the URL's fragment to `place`, such as "at=2.1s". Does nothing in the playground, whose iframe has no URL. */
function setUrlFragment(place) {
  if (!inPlayground) history.replaceState(null, '', `#${place}`);
}

function postViewToPlayground({cursor, view, scale, playing, routine}) {
  postToPlayground({view: {cursor, from: scale.time(view.from), to: scale.time(view.to), playing: Boolean(playing),
    shortened: scale.shortened, routine, speed: $('speed').value}});
}

/* Restores the previous plot's time cursor, zoom and toolbar settings, and resumes playback if it was playing. */
function restoreView(scene, {cursor, from, to, playing, shortened, routine, speed}) {
  $('shorten').checked = scene.scale.shortened = shortened;
  $('routine').checked = scene.routine = routine;
  $('speed').value = speed;
  showInstant(scene, Math.min(cursor, scene.run.facts.end), false);
  moveView(scene, scene.scale.place(from), scene.scale.place(to), false);
  if (playing) play(scene);
}

/* In the playground, restores the previous plot's view, or starts playback if asked to. Then reports that the page is
 * ready, and from then on forwards height changes and Ctrl+Z, and accepts requests for the focus. */
function connectToPlayground(scene) {
  if (!inPlayground) return;
  const {view, plays} = JSON.parse(window.name.slice(FRAME_NAME_PREFIX.length));
  if (view) restoreView(scene, view);
  else if (plays && !scene.run.facts.broken && !prefersReducedMotion()) play(scene);
  drawScene(scene);
  const height = () => Math.ceil(document.documentElement.getBoundingClientRect().height);
  new ResizeObserver(() => postToPlayground({height: height()})).observe(document.body);
  addEventListener('keydown', event => {
    if (event.key === 'z' && (event.ctrlKey || event.metaKey) && !event.target.matches('input')) postToPlayground({undo: true});
  });
  addEventListener('message', ({source, data}) => source === parent && data.focus && scene.canvas.focus({preventScroll: true}));
  postViewToPlayground(scene);
  postToPlayground({ready: true, height: height()});
}
