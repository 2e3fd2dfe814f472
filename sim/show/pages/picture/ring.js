/* Draws the cluster, as it is at the time cursor, as an SVG ring of nodes with terms, timers, links, zones and
 * messages. cluster.js calls makeRing and showRing. */

const RING = {x: 180, y: 146, radius: 96, unnamedRadius: 132}, ZONE_GAP = .4, MAX_NODES_WITH_LINKS = 9, MAX_NODES_WITH_NAMES = 20;

/* Creates an SVG element, and appends it to `parent` if one is given. */
function svgElement(tag, attributes = {}, parent = undefined) {
  const item = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) item.setAttribute(name, value);
  parent?.append(item);
  return item;
}

const pointOnRing = (angle, radius) => [RING.x + radius * Math.sin(angle), RING.y - radius * Math.cos(angle)];
const pointBetween = ([x1, y1], [x2, y2], part) => [x1 + (x2 - x1) * part, y1 + (y2 - y1) * part];
const truncateName = (name, most) => name.length > most ? `\u2026${name.slice(1 - most)}` : name;

/* Returns each node's angle and the angle between neighbours. Nodes are grouped by zone, with a gap between zones. */
function nodeAnglesOnRing(nodes) {
  const zones = [...new Set(nodes.map(({zone}) => zone))];
  const order = nodes.toSorted((a, b) => zones.indexOf(a.zone) - zones.indexOf(b.zone));
  const apart = 2 * Math.PI / (nodes.length + (zones.length > 1 ? zones.length * ZONE_GAP : 0));
  return {apart, angles: nodes.map(node => apart * (order.indexOf(node) + zones.indexOf(node.zone) * ZONE_GAP))};
}

/* Draws an arc along the ring behind the nodes of each zone. */
function addZones(ring, nodes, angles) {
  for (const zone of new Set(nodes.map(node => node.zone).filter(Boolean))) {
    const own = angles.filter((_, i) => nodes[i].zone === zone), from = Math.min(...own), to = Math.max(...own) + 1e-3;
    const {radius} = ring, d = `M${pointOnRing(from, radius)} A${radius},${radius} 0 ${to - from > Math.PI ? 1 : 0} 1 ${pointOnRing(to, radius)}`;
    svgElement('title', {}, svgElement('path', {d, class: 'zone', 'stroke-width': 2.75 * ring.size}, ring.svg)).textContent = `zone ${zone}`;
  }
}

/* Draws a line between each pair of nodes, unless there are more than MAX_NODES_WITH_LINKS nodes. Clicking a line calls
 * `pick({from, to})`. */
function addLinksIfFewNodes(ring, nodes, pick) {
  for (let from = 1; from <= nodes.length && nodes.length <= MAX_NODES_WITH_LINKS; from++)
    for (let to = from + 1; to <= nodes.length; to++) {
      const d = `M${ring.places[from]} L${ring.places[to]}`, link = svgElement('g', {class: 'wire'}, ring.svg);
      svgElement('path', {d, class: 'grip'}, link);
      svgElement('path', {d}, link);
      svgElement('title', {}, link).textContent = `the link between ${nodes[from - 1].name} and ${nodes[to - 1].name}`;
      link.onclick = () => pick({from, to});
    }
}

/* Draws a node, with its name and zone unless the ring has too many nodes. Returns the elements that showRing
 * updates. */
function addNode(ring, {name, zone}, node, angle) {
  const [x, y] = ring.places[node], {size} = ring;
  const group = svgElement('g', {transform: `translate(${x} ${y})`}, ring.svg);
  svgElement('title', {}, group).textContent = name;
  svgElement('circle', {r: size, class: 'body'}, group);
  const timer = svgElement('circle', {r: size * 7 / 6, 'stroke-width': size / 5, class: 'timer', pathLength: 1, transform: 'rotate(-90)'}, group);
  const term = svgElement('text', {class: 'term', 'font-size': Math.min(15, size * 1.1)}, group);
  if (ring.places.length - 1 > MAX_NODES_WITH_NAMES) return {group, timer, term};
  const isStacked = name.length > 7 && ring.places.length - 1 <= 7; // A long name fits only above or below its node.
  const side = isStacked || Math.abs(Math.sin(angle)) < .3 ? 0 : Math.sign(Math.sin(angle)), most = isStacked ? 14 : side ? 7 : 10;
  const [nameX, nameY] = isStacked ? [x + 30 * Math.sin(angle), y + (Math.cos(angle) > 0 ? -1 : 1) * (size + 15)]
    : pointOnRing(angle, ring.radius + size + (side ? 14 : 17));
  const words = svgElement('text', {x: nameX, y: nameY - (zone && side ? 6 + 6 * Math.cos(angle) : 0), class: 'name', 'text-anchor': ['end', 'middle', 'start'][side + 1]}, ring.svg);
  words.textContent = truncateName(name, most);
  if (zone) svgElement('tspan', side ? {x: nameX, dy: 13} : {dx: 4}, words).textContent = truncateName(zone, most + 1);
  return {group, timer, term};
}

/* Builds the ring diagram of the nodes. Clicking a node, link or message calls `pick` with its target (choices.js). */
function makeRing(svg, {nodes}, pick) {
  svg.replaceChildren();
  const {angles, apart} = nodeAnglesOnRing(nodes), radius = nodes.length > MAX_NODES_WITH_NAMES ? RING.unnamedRadius : RING.radius;
  const size = Math.min(21, apart * radius * .36);
  const ring = {svg, pick, size, radius, places: [null, ...angles.map(angle => pointOnRing(angle, radius))]};
  addZones(ring, nodes, angles);
  addLinksIfFewNodes(ring, nodes, pick);
  ring.cuts = svgElement('path', {class: 'cuts'}, svg);
  ring.picked = svgElement('path', {class: 'picked'}, svg);
  ring.messages = svgElement('g', {class: 'messages'}, svg);
  ring.nodes = nodes.map((node, i) => addNode(ring, node, i + 1, angles[i]));
  ring.nodes.forEach(({group}, i) => group.onclick = () => pick({from: i + 1}));
  const lowest = Math.max(...ring.places.slice(1).map(([, y]) => y), RING.y);
  svg.setAttribute('viewBox', `0 0 ${2 * RING.x} ${lowest + size + 32}`);
  return ring;
}

/* Returns [x, y] of a message that has travelled the fraction `part` of its link. The point lies slightly to the right
 * of the link, so that messages in opposite directions do not overlap. */
function messagePosition(ring, from, to, part) {
  const a = ring.places[from], b = ring.places[to], length = Math.hypot(b[0] - a[0], b[1] - a[1]) || 1;
  const rim = Math.min(.5, (ring.size + 9) / length), [x, y] = pointBetween(a, b, rim + part * (1 - 2 * rim));
  return [x - 4 * (b[1] - a[1]) / length, y + 4 * (b[0] - a[0]) / length];
}

/* Draws the last 200 of the messages in flight as dots on their links, replacing the previous dots. In a crowd, a dot
 * that would cover another is left out. */
function showMessages(ring, run, messages) {
  const MOST = 200, CROWD = 30, {records} = run, taken = [];
  ring.messages.replaceChildren(...messages.slice(-MOST).flatMap(({sent, part}) => {
    const [cx, cy] = messagePosition(ring, records.node[sent], records.peer[sent], part), arrow = records.flags[sent] & ARROW;
    if (messages.length > CROWD && taken.some(([x, y]) => Math.hypot(x - cx, y - cy) < 13)) return [];
    taken.push([cx, cy]);
    const colour = arrow ? messageColour(run, sent) : entryDeliveredBy(run, sent) ? 'tell' : null;
    const dot = svgElement('circle', {cx, cy, r: colour ? 6.5 : 5, class: colour ?? 'quiet'});
    dot.onpointerdown = () => ring.pick(messageTarget(run, sent)); // A moving dot is replaced before a click ends.
    return dot;
  }));
}

/* Updates the ring diagram to the given cluster state. If a link is cut in one direction only, just the half of the
 * line next to the sender is marked. */
function showRing(ring, run, cluster) {
  cluster.nodes.forEach(({process, role, term, timer}, i) => {
    const parts = ring.nodes[i], left = timer ? (timer.due - cluster.time) / (timer.due - timer.since) : 0;
    parts.group.setAttribute('class', `node ${process === 'runs' ? role : process.replace(' ', '-')}`);
    parts.timer.setAttribute('stroke-dasharray', `${Math.max(0, left)} 1`);
    parts.term.textContent = term ?? {down: '\u00d7', unknown: '?'}[process] ?? '';
  });
  ring.cuts.setAttribute('d', cluster.cuts.map(([from, to]) =>
    `M${ring.places[from]} L${pointBetween(ring.places[from], ring.places[to], .5)}`).join(' '));
  showMessages(ring, run, cluster.messages);
}

/* Highlights the link between `from` and `to`, or the node `from` if `to` is 0. Clears the highlight if both are 0. */
function highlightInRing(ring, from, to) {
  const [x, y] = ring.places[from] ?? [], r = ring.size * 1.4;
  ring.picked.setAttribute('d', to ? `M${ring.places[from]} L${ring.places[to]}`
    : from ? `M${x - r},${y} a${r},${r} 0 1 0 ${2 * r},0 a${r},${r} 0 1 0 ${-2 * r},0` : '');
}
