/* Shows the end of each node's Raft log at the time cursor, as a grid with a row per node and a column per index.
 * cluster.js calls makeLogs and showLogs. */

/* Returns the term of the node's entry at `index`, or undefined if a snapshot has replaced the entry. */
function termOfEntry({logTerms}, node, time, index) {
  const [, , last, ...newestFirst] = lastAtOrBefore(logTerms[node], time);
  return newestFirst[Math.max(0, last - index)];
}

/* Returns the words that stand in for a node's entries, or '' if it has entries from index `first` on. */
function describeUnseenLog({process, role, log}, first) {
  if (!log) return role ? UNKNOWN : process;
  return log.last >= first ? '' : log.last ? `ends at index ${log.last}` : 'empty';
}

function showLogs({run, logRows}, {time, nodes}) {
  if (!run.states) return;
  const [head, ...rows] = logRows, newest = Math.max(...nodes.map(({log}) => log?.last ?? 0));
  const first = Math.max(1, newest - run.facts.logTail + 1), step = newest < 1000 ? 1 : 4;
  head.cells.forEach((cell, i) => setText(cell, (first + i) % step ? '' : String(first + i)));
  nodes.forEach((state, n) => {
    const {cells, note} = rows[n], {last = 0, commit = 0} = state.log ?? {};
    setText(note, describeUnseenLog(state, first));
    cells.forEach((cell, i) => {
      const index = first + i;
      setText(cell, index > last ? '' : String(termOfEntry(run, n + 1, time, index) ?? '\u2026'));
      cell.classList.toggle('committed', index <= Math.min(commit, last));
    });
  });
}

function makeLogs(scene, pick) {
  const {facts, states} = scene.run;
  $('log-section').hidden = !states;
  if (!states) return;
  const labels = [element('span', 'index'),
    ...facts.nodes.map(({name}, i) => element('button', name, {className: 'link', onclick: () => pick({from: i + 1})}))];
  scene.logRows = labels.map(label => {
    const row = element('div'), note = element('small'), cells = Array.from({length: facts.logTail}, () => element('i'));
    row.append(label, note, ...cells);
    return {row, note, cells};
  });
  $('logs').replaceChildren(...scene.logRows.map(({row}) => row));
}
