/* Maps times to positions on the axis; page.js calls makeScale. Idle time is compressed. A gap between two events is
 * drawn to scale up to 1.5 times the median message delay; beyond that, its width grows only logarithmically. */

/* Maps `x` piecewise linearly from the ascending points `from` to the points `to`. Beyond the ends, the slope is 1. */
function interpolate(from, to, x) {
  const last = from.length - 1;
  if (x <= from[0]) return to[0] + (x - from[0]);
  if (x >= from[last]) return to[last] + (x - from[last]);
  const b = firstIndexWhere(from, value => value > x), a = b - 1;
  return to[a] + (x - from[a]) * (to[b] - to[a]) / (from[b] - from[a]);
}

/* Returns the sorted times of arrows, marks, waits and outages, and of the run's start and end. */
function timesOfDrawnEvents({run, marks, routine}) {
  const {facts, records, arrows} = run, times = [0, facts.end];
  for (const i of routine ? arrows.drawn.concat(arrows.rest) : arrows.drawn) times.push(records.at[i], records.at[records.cause[i]]);
  for (const i of marks) times.push(records.at[i]);
  for (const {from, to} of run.waits) times.push(from, to);
  for (const {at, end, parts} of facts.outages)
    times.push(at, end ?? facts.end, ...parts.map(part => part[1]));
  for (const {shapes} of facts.symptoms ?? []) for (const {at, end} of shapes) times.push(at, end);
  for (const period of [facts.subject, facts.focus]) if (period) times.push(period.at, period.end);
  return Float64Array.from(times).sort();
}

/* Returns the longest gap between two events that is still drawn to scale: 1.5 times the median delay of the messages
 * drawn as arrows. If that median is missing or 0, a hundredth of the run's duration replaces it. */
function longestUncompressedGap(run) {
  const {facts, kinds, records, arrows} = run, delays = [];
  for (const i of arrows.drawn)
    if (records.kind[i] === kinds.delivered) delays.push(records.at[i] - records.at[records.cause[i]]);
  delays.sort((a, b) => a - b);
  return 1.5 * (delays[delays.length >> 1] || facts.end / 100) || 1;
}

/* Returns an object that converts between times and axis positions. Its field `gaps` lists the idle periods that are
 * strongly compressed. */
function makeScale(scene, shortened) {
  const usual = longestUncompressedGap(scene.run), times = [0], places = [0], gaps = [];
  for (const time of timesOfDrawnEvents(scene)) {
    const last = times.length - 1, gap = time - times[last];
    if (gap <= 0) continue;
    if (gap > 4 * usual) gaps.push([times[last], time]);
    times.push(time);
    places.push(places[last] + (gap <= usual ? gap : usual * (1 + Math.log(gap / usual))));
  }
  return {
    usual, gaps, shortened,
    paced: time => interpolate(times, places, time),
    unpaced: place => interpolate(places, times, place),
    place(time) { return this.shortened ? this.paced(time) : time; },
    time(place) { return this.shortened ? this.unpaced(place) : place; },
  };
}
