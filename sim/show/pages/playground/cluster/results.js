/* Shows the events of `raftsim test --preset --format jsonl`. All verdicts, figures and reasons are raftsim's text. */
import {element} from '../dom.js';

const part = (className, ...children) => element('div', {className}, ...children);
const tableOf = page => page[0].items[0].rows.map(cells => cells.map(({text}) => text));

/* Turns each row of a table of facts, values and sources into a labelled paragraph. */
const paragraphsOf = item => item.rows?.slice(1).map(([fact, value, source]) =>
  ({label: fact.text, text: `${value.text} (${source.text})`})) ?? item;

function commandBox(command, fileName) {
  const code = element('code', {translate: false}, command);
  const copy = element('button', {ariaLive: 'polite', onclick: async () => {
    try {
      await navigator.clipboard.writeText(command);
      copy.textContent = 'Copied';
    } catch {
      getSelection().selectAllChildren(code);
      copy.textContent = 'Selected';
    }
  }}, 'Copy');
  return part('ci', element('h3', {}, 'The same test in CI'), part('command', code, copy),
    element('p', {className: 'hint'}, fileName ? `It reads your settings from a file named "${fileName}". ` : '',
      'The job fails unless the verdict is PASS or WARN.'));
}

export class ClusterResults {
  #banner = element('p', {role: 'status'});
  #report = part('outcome');
  #waiting = []; // the table's rows that have no result yet
  #count = 0;
  element = part('results', this.#banner, this.#report);

  /* `render` turns raftsim's output into a list of nodes. */
  constructor(render) {
    this.render = render;
    this.clear('empty', 'Will your cluster survive?', 'raftsim simulates it under each standard fault: crashes, power loss, ' +
      'network cuts, slow or hung disks, and restarts. For each, you see how long failover takes and whether data is lost.');
  }

  get state() { return this.element.dataset.state; }

  /* Replaces the banner. Only the state "done" has a verdict and a `light`. */
  announce(state, title, text, light = '') {
    this.element.dataset.state = state;
    this.#banner.className = `banner ${light}`;
    this.#banner.replaceChildren(element('strong', {}, title), ' ', element('span', {}, ...this.render(text)));
  }

  clear(state, title, text) {
    this.#report.replaceChildren();
    this.announce(state, title, text);
  }

  begin({page}, command, fileName) {
    const [columns, ...titles] = tableOf(page);
    this.#count = titles.length;
    this.#waiting = titles.map(([title]) => element('tr', {className: 'waiting'},
      element('th', {scope: 'row'}, title), element('td', {colSpan: columns.length - 1})));
    const head = element('tr', {}, ...columns.map(title => element('th', {scope: 'col'}, title)));
    this.#report.replaceChildren(
      part('faults', element('table', {}, element('thead', {}, head), element('tbody', {}, ...this.#waiting))),
      commandBox(command, fileName));
    this.#showProgress();
    if (this.#banner.getBoundingClientRect().top > innerHeight / 2) this.#banner.scrollIntoView({block: 'center'});
  }

  addRow({page, light, details}, open) {
    const [title, ...cells] = tableOf(page).at(-1);
    const rows = [element('tr', {className: `fault ${light}`, onclick: open},
      element('th', {scope: 'row'}, element('button', {className: 'link', title: 'Watch a run of this fault'}, title)),
      ...cells.map(cell => element('td', {}, cell)))];
    if (details) rows.push(element('tr', {className: 'reason'},
      element('td', {colSpan: cells.length + 1}, element('p', {}, ...this.render(details)))));
    this.#waiting.shift().replaceWith(...rows);
    this.#showProgress();
  }

  /* `warnings` is the text on stderr. */
  end({judgement, light, page}, warnings) {
    const [findings, legend, cluster] = page.map(({items}) => items.flatMap(paragraphsOf));
    if (warnings) findings.push({text: warnings, paint: 'warn'});
    const list = (kind, paragraphs) => part(kind, ...paragraphs.map(({label, text, paint = ''}) =>
      element('p', {className: paint}, ...label ? [element('b', {}, label), ' '] : [], element('span', {}, ...this.render(text)))));
    const table = this.#report.firstChild;
    /* Findings that are labelled with a row's verdict repeat the reason below that row. */
    const verdicts = [...table.querySelectorAll('.fault th + td')].map(cell => cell.textContent);
    table.before(list('findings', findings.filter(({label}) => !verdicts.includes(label))));
    table.after(list('hint', legend), list('cluster', cluster));
    this.announce('done', judgement.word, judgement.reason, light);
  }

  #showProgress() {
    this.announce('running', 'Testing', `${this.#count - this.#waiting.length} of ${this.#count} faults are done. Click one to watch it.`);
  }
}
