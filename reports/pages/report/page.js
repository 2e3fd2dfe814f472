/* What the pages with gnuplot's charts do in a browser. Each can also be read without it. */
'use strict';

/* The scatter of a report's runs: the pointer or the arrow keys choose a run, and a click or Enter
 * opens its picture or copies the command that draws it. gnuplot has drawn the dots. */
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
    status.textContent = `Seed ${run.seed}: ${time}. Click or press Enter to ` +
      (pages.has(run.seed) ? 'open its picture.' : 'copy this command.');
  }

  async function act() {
    const {seed} = runs[chosen];
    if (pages.has(seed)) return pages.get(seed).click();
    try {
      await navigator.clipboard.writeText(command.textContent);
      status.textContent = `Copied the command that plots seed ${seed}.`;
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

/* Curves: the point nearest the pointer is marked and named. Each layout's <metadata> says where
 * its panel is, and the first also has the points (sim/show/gnuplot/values.c). */
for (const figure of document.querySelectorAll('figure:not(.scatter *)')) {
  const lines = svg => svg.querySelector('metadata')?.textContent.split('\n') ?? [];
  const points = lines(figure.querySelector('svg')).slice(1).map(line => /^(\S+) (\S+) (.*)/.exec(line).slice(1));
  if (!points.length) continue;
  const [cursor, tip] = ['cursor', 'tip'].map(className =>
    figure.appendChild(Object.assign(document.createElement('div'), {className, hidden: true})));
  tip.setAttribute('role', 'tooltip');

  function show({currentTarget: svg, clientX, clientY}) {
    const {left, bottom, width} = svg.getBoundingClientRect(), origin = figure.getBoundingClientRect();
    const [margin, across, foot, up] = lines(svg)[0].split(' ').map(size => size * width / svg.viewBox.baseVal.width);
    const distance = ([x, y]) => Math.hypot(x - clientX, y - clientY);
    const [x, y, words] = points.map(([x, y, words]) => [left + margin + x * across, bottom - foot - y * up, words])
      .reduce((best, point) => distance(point) < distance(best) ? point : best);
    cursor.hidden = tip.hidden = false;
    tip.textContent = words;
    tip.style.left = '0';
    cursor.style.left = `${x - origin.left}px`;
    cursor.style.top = `${y - origin.top}px`;
    tip.style.left = `${Math.max(0, Math.min(x - origin.left - tip.offsetWidth / 2, origin.width - tip.offsetWidth))}px`;
    tip.style.top = `${y - origin.top - tip.offsetHeight - 12}px`;
  }

  for (const svg of figure.querySelectorAll('svg')) {
    svg.addEventListener('pointermove', show);
    svg.addEventListener('pointerdown', show);
    svg.addEventListener('pointerleave', ({pointerType}) => { cursor.hidden = tip.hidden = pointerType !== 'touch'; });
  }
}

/* Tables of results: a click on a column sorts by it, and a long table gets a filter. */
for (const box of document.querySelectorAll('.results')) {
  const body = box.querySelector('tbody'), rows = [...body.rows], heads = [...box.querySelectorAll('thead th')];
  const words = new Intl.Collator('en', {numeric: true}), UNITS = {days: 86400e3, h: 3600e3, min: 60e3, s: 1000, ms: 1, us: 0.001, '%': 0.01};

  /* A number, words, or null for an empty cell. Verdicts sort by their colour first. */
  function key(cell) {
    const text = cell.firstChild?.textContent ?? '', light = ['missed', 'warned', 'held'].indexOf(cell.className);
    const [, number, unit] = /^(?:>=)?([\d.,]+) ?(days|h|min|s|ms|us|%)?$/.exec(text) ?? [];
    if (light >= 0) return `${light} ${text}`;
    return number ? number.replaceAll(',', '') * (UNITS[unit] ?? 1) : text === '-' ? null : text || null;
  }

  heads.forEach((head, column) => {
    const button = Object.assign(document.createElement('button'), {textContent: head.textContent});
    for (const row of rows) row.cells[column].dataset.title = head.textContent;
    head.replaceChildren(button);
    button.addEventListener('click', () => {
      const way = head.getAttribute('aria-sort') === 'ascending' ? -1 : 1;
      for (const other of heads) other.removeAttribute('aria-sort');
      head.setAttribute('aria-sort', way > 0 ? 'ascending' : 'descending');
      body.append(...rows.map(row => [key(row.cells[column]), row]).sort(([a], [b]) =>
        (a === null) - (b === null) || way * (typeof a === 'number' && typeof b === 'number' ? a - b : words.compare(a, b)))
        .map(([, row]) => row));
    });
  });

  if (rows.length < 10) continue;
  const filter = Object.assign(document.createElement('input'), {type: 'search', placeholder: 'Filter by name, verdict or harm'});
  const count = document.createElement('output');
  filter.setAttribute('aria-label', filter.placeholder);
  box.prepend(filter, count);
  filter.addEventListener('input', () => {
    const wanted = filter.value.toLowerCase().split(/\s+/);
    for (const row of rows) row.hidden = !wanted.every(word => row.textContent.toLowerCase().includes(word));
    count.value = filter.value && `${rows.filter(row => !row.hidden).length} of ${rows.length} rows`;
  });
}
