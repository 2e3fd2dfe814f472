/* Draws a row for each Kafka partition above the lanes, with its leader and in-sync replicas. drawing.js calls it. */

const PARTITION = 21;
const partitionRows = scene => scene.run.facts.partitions?.rows ?? [];
const partitionRowTop = (scene, i) => scene.size.rowsTop + i * PARTITION;

/* Draws a partition's row as one bar per change of its leader or in-sync replicas, each with a label and a tooltip. */
function drawLeaderAndIsr(scene, row, y) {
  const {run} = scene, {changes} = row, name = node => run.facts.nodes[node - 1].name;
  const first = firstIndexWhere(changes, change => change[0] > scene.from) - 1;
  for (let k = Math.max(0, first); k < changes.length && changes[k][0] <= scene.to; k++) {
    const [from, leader, ...inSync] = changes[k];
    const over = row.without.find(([begin, end]) => begin <= from && end > from);
    const next = changes[k + 1]?.[0] ?? run.facts.end; // Leaderless periods are painted on top later.
    const at = visibleRange(scene, Math.min(next, over ? over[1] : from), next);
    if (!at || at[1] - at[0] < .3) continue;
    const names = inSync.map(name).join(' '), who = leader ? `${name(leader)} leads` : 'no leader';
    const words = [`${who}, in sync: ${names || 'none'}`, `${who}, ${inSync.length} in sync`, who];
    const on = fillBox(scene, leader ? 'led' : 'part', [at[0], y, Math.max(1, at[1] - at[0] - 1), PARTITION - 4]);
    addLabel(scene, {texts: words, x: at[0] + 3, ys: [y + 12], within: at, on, colour: 'ink'});
    scene.hits.push({box: [at[0], y, at[1], y + PARTITION - 4], weak: true,
      say: `${row.name}: ${words[0]}, from ${formatClock(from)}`});
  }
}

/* Draws the periods in which the partition had no working leader, even if the metadata named one. */
function drawLeaderlessPeriods(scene, row, y) {
  const {g, ink, run} = scene, {facts} = run;
  for (const [from, end, words] of row.without) {
    const at = visibleRange(scene, from, end), long = formatDuration(end - from);
    if (!at) continue;
    const width = Math.max(2, at[1] - at[0]);
    fillBox(scene, 'paper', [at[0], y - 1, width, PARTITION - 2]);
    const on = fillBox(scene, 'shade', [at[0], y, width, PARTITION - 4]);
    g.strokeStyle = ink.no;
    g.lineWidth = 1.5;
    g.strokeRect(at[0] + .75, y + .75, Math.max(.5, width - 1.5), PARTITION - 5.5);
    addLabel(scene, {texts: [`${words} for ${long}`, words, long], x: at[0] + 3, ys: [y + 12], within: [at[0] + 1, at[1] - 1], on,
      colour: 'no'});
    const outage = facts.outages.findIndex(item => item.partitions && item.at === from);
    scene.hits.push({box: [at[0], y, at[0] + width, y + PARTITION - 4],
      outage: outage < 0 ? undefined : outage, say: `${row.name}: ${words} for ${long}`});
  }
}

function drawPartitions(scene) {
  partitionRows(scene).forEach((row, i) => {
    drawLeaderAndIsr(scene, row, partitionRowTop(scene, i));
    drawLeaderlessPeriods(scene, row, partitionRowTop(scene, i));
  });
}

/* Draws each partition's name. A long name loses its beginning, so that the partition number stays visible. */
function drawPartitionNames(scene) {
  const {g, ink, size} = scene;
  g.font = PLAIN;
  g.fillStyle = ink.ink;
  partitionRows(scene).forEach(({name}, i) => {
    let shown = name;
    while (widthOf(g, shown) > size.left - 6) shown = `\u2026${shown.slice(2)}`;
    g.fillText(shown, 2, partitionRowTop(scene, i) + 12.5);
    scene.hits.push({box: [0, partitionRowTop(scene, i), size.left, partitionRowTop(scene, i) + PARTITION], say: name});
  });
}

/* Labels each broker's lane with the number of partitions that it leads. */
function drawLedPartitionCounts(scene) {
  const {run} = scene;
  run.facts.nodes.forEach(({leads}, n) => {
    for (let k = Math.max(0, firstIndexWhere(leads, item => item[0] > scene.from) - 1);
      k < leads.length && leads[k][0] <= scene.to; k++) {
      const [from, count] = leads[k], at = visibleRange(scene, from, leads[k + 1]?.[0] ?? run.facts.end);
      const many = `${count || 'no'} partition${count > 1 ? 's' : ''}`;
      const y = laneY(scene, n + 1), ys = [y + Math.min(scene.size.lane / 2 - 8, 27), ...baselinesBelow(y)];
      if (at) addLabel(scene, {texts: [`leads ${many}`, many], x: at[0] + 3, ys, within: at, colour: 'faint'});
    }
  });
}
