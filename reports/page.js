/* The scatter of a report's runs: the pointer or the arrow keys choose a run, and a click or Enter
 * opens its picture or copies the command that draws it. gnuplot has drawn the dots. */
'use strict';
for (const box of document.querySelectorAll('.scatter')) {
  const figure = box.querySelector('figure'), cursor = box.querySelector('.cursor');
  const status = box.querySelector('[role=status]'), command = box.querySelector('code');
  const {panels, x, y, log, runs: rows} = JSON.parse(box.dataset.chart);
  const pages = new Map([...box.querySelectorAll('a')].map(link => [link.textContent.split(' ')[1], link]));
  const share = (value, [from, to]) => (value - from) / (to - from);
  const scale = log ? Math.log : value => value;
  /* Seeds are strings: they may be too large for a number. The longest run comes first. */
  const runs = rows.map(([seed, ms]) => ({seed, ms, x: share(Number(seed), x),
    y: share(scale(Math.max(ms, y[0])), y.map(scale))})).sort((a, b) => b.ms - a.ms);
  let chosen = 0;

  /* The panel of the layout that is shown, in the pixels of the window. */
  function panel() {
    const layouts = [...figure.querySelectorAll('svg')];
    const shown = layouts.findIndex(svg => svg.getBoundingClientRect().width > 0);
    const {left, bottom, width} = layouts[shown].getBoundingClientRect();
    const [margin, across, foot, up] = panels[shown].map(size => size * width / layouts[shown].viewBox.baseVal.width);
    return run => [left + margin + run.x * across, bottom - foot - run.y * up];
  }

  /* A run with a picture wins among those under the pointer, or a crowd would hide it. */
  function nearest({clientX, clientY}) {
    const place = panel();
    let best = 0, least = Infinity;
    runs.forEach((run, index) => {
      const [left, top] = place(run);
      const distance = Math.hypot(left - clientX, top - clientY) - (pages.has(run.seed) ? 5 : 0);
      if (distance < least) [best, least] = [index, distance];
    });
    return best;
  }

  function choose(index) {
    chosen = Math.max(0, Math.min(runs.length - 1, index));
    const run = runs[chosen], [left, top] = panel()(run), origin = box.getBoundingClientRect();
    const time = run.ms < 999.5 ? `${+run.ms.toPrecision(3)} ms` : `${+(run.ms / 1000).toPrecision(3)} s`;
    cursor.hidden = false;
    cursor.style.left = `${left - origin.left}px`;
    cursor.style.top = `${top - origin.top}px`;
    command.textContent = command.textContent.replace(/\d+$/, run.seed);
    status.textContent = `Seed ${run.seed}: ${time}. Click or Enter ` +
      (pages.has(run.seed) ? 'opens its picture.' : 'copies this command.');
  }

  async function act() {
    const {seed} = runs[chosen];
    if (pages.has(seed)) return pages.get(seed).click();
    try {
      await navigator.clipboard.writeText(command.textContent);
      status.textContent = `Copied the command that draws seed ${seed}.`;
    } catch {
      getSelection().selectAllChildren(command);
      status.textContent = `The browser refused to copy. The command for seed ${seed} is selected.`;
    }
  }

  figure.tabIndex = 0;
  for (const svg of figure.querySelectorAll('svg')) {
    svg.addEventListener('pointermove', event => choose(nearest(event)));
    svg.addEventListener('click', event => { choose(nearest(event)); act(); });
  }
  figure.addEventListener('focus', () => choose(chosen));
  addEventListener('resize', () => cursor.hidden || choose(chosen));
  figure.addEventListener('keydown', event => {
    const step = Math.ceil(runs.length / 20);
    const move = {ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1, PageDown: step, PageUp: -step,
      Home: -runs.length, End: runs.length}[event.key];
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    if (move) choose(chosen + move);
    else if (event.key === 'Enter' || event.key === ' ') act();
    else return;
    event.preventDefault();
  });
}
