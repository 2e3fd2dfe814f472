/* Fills the menus that choose a shipped scenario, or a system and a fault. app.js calls fillPicker. */
import {$, element} from './dom.js';
import {WELCOME} from './welcome.js';

/* These examples come first in the menu. */
const FEATURED = [['split-vote', 'A split vote'], ['leader-crash', 'An etcd leader crashes'],
  ['back-from-the-cut', 'A cut-off node returns'], ['cloudflare-2020', "Cloudflare's outage of 2020"],
  ['kraft-broker-crash', 'A Kafka broker crashes'], ['welcome', 'A healthy cluster']];

/* Fills the menus. When the user chooses an entry, `onPick` receives the scenario's text. Returns a function that
 * clears the selection. */
export function fillPicker({scenarios, systems}, onPick) {
  const faultsOf = () => systems.find(({name}) => name === $('system').value)?.faults ?? [];
  const fillFaults = chosen => {
    $('fault').replaceChildren(...faultsOf().map(({name, title}) => new Option(title, name, false, name === chosen)));
    $('fault').hidden = !$('fault').length;
  };
  const reset = (system = '', fault = '') => {
    $('shipped').value = '';
    $('system').value = system;
    fillFaults(fault);
  };

  $('shipped').append(...FEATURED.map(([name, title]) => new Option(title, name)));
  for (const folder of new Set(scenarios.map(one => one.folder)))
    $('shipped').append(element('optgroup', {label: folder}, ...scenarios.filter(one => one.folder === folder)
      .map(({name, help}) => element('option', {value: name, title: help}, name))));
  $('system').append(...systems.map(({name, help}) => element('option', {value: name, title: help}, name)));

  /* Loading a scenario clears the menus, so the choice is shown afterwards. */
  $('shipped').onchange = ({target: {value}}) => {
    onPick(value === 'welcome' ? WELCOME : scenarios.find(({name}) => name === value).text);
    reset();
    $('shipped').value = value;
  };
  $('system').onchange = $('fault').onchange = () => {
    fillFaults($('fault').value);
    const system = $('system').value, fault = $('fault').value;
    onPick(faultsOf().find(({name}) => name === fault).text);
    reset(system, fault);
  };
  return reset;
}
