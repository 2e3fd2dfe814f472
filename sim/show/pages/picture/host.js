/* Connects this page to the playground, which loads it once into an iframe (../playground/frame.js). The playground
 * then sends the page of each new run, from which this one takes the data. Elsewhere, no messages are exchanged. */

const inPlayground = window !== parent && window.name === 'raftsim-playground';

/* Sets the URL's fragment to `place`, such as "at=2.1s". Does nothing in the playground, whose iframe has no URL. */
function setUrlFragment(place) {
  if (!inPlayground) history.replaceState(null, '', `#${place}`);
}

/* Sends a message to the playground, and returns its reply. */
function askPlayground(message) {
  const {port1, port2} = new MessageChannel();
  parent.postMessage(message, '*', [port2]);
  return new Promise(resolve => { port1.onmessage = ({data}) => resolve(data); });
}

/* Runs `task` after the earlier ones, because each click or edit needs the run that the previous one leaves. */
function enqueue(scene, task) {
  const main = document.querySelector('main'), done = scene.lastTask = Promise.resolve(scene.lastTask).then(task).catch(reportError);
  main.ariaBusy = true;
  return done.finally(() => { main.ariaBusy = done !== scene.lastTask; });
}

/* Like enqueue, but first waits for the run of any edit that is under way. */
async function enqueueClick(scene, task) {
  document.querySelector('main').ariaBusy = true;
  await askPlayground({settle: true});
  return enqueue(scene, task);
}

/* ---- showing another run ---- */

async function readPage(html) {
  const page = new DOMParser().parseFromString(html, 'text/html'), text = selector => page.querySelector(selector).textContent;
  return {name: text('h1'), description: text('#description'), run: await unpackRun(text('#data'))};
}

function loadPage(scene, {name, description, run}) {
  setText(document.querySelector('h1'), name);
  setText($('description'), description);
  setText($('crash-leader'), run.facts.partitions?.controller ? 'Crash the controller' : 'Crash the leader');
  setText($('done'), '');
  $('write').hidden = !offerNamed(run, 'propose') || Boolean(run.facts.partitions); // It would not reach a partition.
  giveArrowsToOwnMessages(run);
  loadRun(scene, run);
}

/* Plays a new scenario from where its picture opens. If nothing happens in it, shows the heartbeats of its first leader. */
function showNewScenario(scene, page) {
  const {facts} = page.run, elected = nextTimeWithLeader(page.run, 0);
  const isCalm = elected !== null && (hasPassed(facts) || !facts.focus) && !facts.faults.length && facts.outages.length === 1;
  $('routine').checked = isCalm;
  loadPage(scene, page);
  if (opensOnViolation(facts)) return showViolation(scene);
  if (isCalm) {
    const PIXELS_PER_MESSAGE = 45, {scale, size} = scene;
    moveView(scene, 0, scale.place(elected) + scale.usual * size.span / PIXELS_PER_MESSAGE, false);
    setCursor(scene, elected);
  }
  return autoplay(scene);
}

/* Shows an edited scenario with the same zoom. The cursor moves to `time`, but keeps its place on the screen. */
function showEditedScenario(scene, page, time) {
  const {view, scale} = scene, unitOf = ({shortened, usual}) => shortened ? usual : 1;
  const [before, after] = [view.from, view.to].map(edge => (edge - scale.place(time)) / unitOf(scale));
  loadPage(scene, page);
  showInstant(scene, Math.min(time, page.run.facts.end), false);
  const place = scene.scale.place(scene.cursor), unit = unitOf(scene.scale);
  moveView(scene, place + before * unit, place + after * unit, false);
}

async function showPage(scene, {html, isNew}) {
  const page = await readPage(html), {playing} = scene;
  if (isNew) return showNewScenario(scene, page);
  showEditedScenario(scene, page, scene.cursor);
  return playing && autoplay(scene);
}

/* ---- changing the scenario ---- */

/* Makes a change mean the same with other seeds. There, a clicked node may be down already, or a clicked message may not
 * be sent, so the action is optional. A crash of the leader must happen on every seed, but may wait for an election and
 * hit another node. A heal would then miss it, so each such crash that the heal ends gets a heal of its own. */
function forAnySeed(run, change) {
  const {entry, at, edits = []} = change;
  if (entry.wait_for_leader && entry.do === 'crash') return change;
  const isHealed = node => entry.do === 'heal' && [entry.node].flat().some(name => name === 'all' || name === nodeName(run, node));
  const heals = clusterAt(run, at).faults.filter(({id, nodes}) => /^crash-\d+$/.test(id) && nodes.every(isHealed))
    .map(({id}) => [['timeline', Infinity], {at: formatExactTime(at + 1), do: 'heal', node: `same-as:${id}`, optional: true}]);
  return {...change, entry: {...entry, optional: true}, edits: [...edits, ...heals]};
}

/* Has the playground run the changed scenario. Keeps the change if it does something, and otherwise returns why not. */
async function changeScenario(scene, change, plays) {
  const {html, refusal, note = ''} = await askPlayground({try: forAnySeed(scene.run, change)});
  if (!html) return refusal;
  const page = await readPage(html), {idle} = page.run.facts.whatIf;
  if (idle && !idle.waiting) return `That would change nothing, because ${idle.because}.`;
  if (!await askPlayground({keep: true})) return 'The scenario was edited in the meantime. Try again.';
  showEditedScenario(scene, page, change.showsAt);
  /* Leave most of the view for what follows. */
  const span = scene.view.to - scene.view.from, from = scene.scale.place(change.at) - span * .15;
  if (plays) moveView(scene, from, from + span, false);
  else keepCursorInView(scene);
  setText($('done'), `${describeAddedAction(page.run, change.at)} ${note}`.trim());
  if (plays) autoplay(scene);
  return '';
}

function actAt(scene, time, action) {
  const {run} = scene, at = actionStartTime(run, time);
  pause(scene);
  return whyUnreachable(run, at) || changeScenario(scene, changeToAdd(run, action, at), true);
}

function unusedCrashId({faults, whatIf}) {
  let number = whatIf.position + 1;
  while (faults.some(({id}) => id === `crash-${number}`)) number++;
  return `crash-${number}`;
}

/* Applies an action to the leader, or during an election to its winner. Returns a refusal or ''. The entry names the
 * role and not the node, so that it keeps its meaning with another seed, size or preset. The id of a crash lets a later
 * start refer to the same node. */
function actOnLeader(scene, name) {
  const {run} = scene, time = nextTimeWithLeader(run, scene.cursor);
  if (time === null) return 'No leader is elected from here on. Click a node to repair it, or undo.';
  const id = name === 'crash' ? unusedCrashId(run.facts) : undefined;
  return actAt(scene, time, {...nodeChoice(offerNamed(run, name), 'leader').action, wait_for_leader: true, id});
}

function showStartButton({run}, cluster) {
  const {node} = latestStartChoice(run, cluster) ?? {};
  $('start').hidden = !node;
  if (node) setText($('start'), `Start ${nodeName(run, node)}`);
}

function startNode(scene) {
  const choice = latestStartChoice(scene.run, clusterAt(scene.run, scene.cursor));
  return choice ? actAt(scene, scene.cursor, choice.action) : 'No node is down.';
}

function showRefusal(refusal) {
  if (refusal) $('done').replaceChildren(element('strong', refusal));
}

function connectToPlayground(scene) {
  $('judgement').after($('results'));
  const click = act => enqueueClick(scene, act).then(showRefusal);
  const oncePerDoubleClick = act => ({detail: clicks}) => clicks < 2 && click(act);
  $('crash-leader').onclick = oncePerDoubleClick(() => actOnLeader(scene, 'crash'));
  $('write').onclick = () => click(() => actOnLeader(scene, 'propose'));
  $('start').onclick = oncePerDoubleClick(() => startNode(scene));
  addEventListener('pointerdown', ({pageX, pageY, target}) => {
    scene.pointer = [pageX, pageY];
    if (scene.picked && !target.closest('#whatif, #ring g, figure, button, input, select')) cancelWhatIf(scene);
  }, {capture: true});
  addEventListener('message', ({source, data, ports}) => {
    if (source !== parent) return;
    if (data.html) enqueue(scene, () => showPage(scene, data).then(() => '', String)).then(failure => ports[0].postMessage(failure));
    if ('allControls' in data) document.documentElement.classList.toggle('all-controls', data.allControls);
    if (data.pause) pause(scene);
  });
  addEventListener('keydown', event => {
    scene.pointer = null;
    if (event.key === 'z' && (event.ctrlKey || event.metaKey) && !event.target.matches('input')) askPlayground({undo: true});
  });
  new ResizeObserver(() => askPlayground({height: Math.ceil(document.documentElement.getBoundingClientRect().height)})).observe(document.body);
  askPlayground({ready: true});
}
