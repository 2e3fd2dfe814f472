/* The form of "Test my cluster". Settings files hold secrets, so the browser may neither remember nor check its text. */
import {element} from '../dom.js';
import {FIELDS, fieldsOf} from './fields.js';

const [SYSTEM, SETTINGS, ...DETAILS] = FIELDS;
const PRIVATE = {autocomplete: 'off', autocapitalize: 'off', spellcheck: false, translate: false};
const COMMON_SYSTEMS = [/^etcd-/, /^kubeadm$/, /^k3s$/, /^kraft-/, /^consul$/, /^nomad$/, /^vault$/];
/* raftsim has the same limit, but a much larger text would freeze the page before raftsim could refuse it. */
const FILE_MAX = 1 << 20, TOO_LARGE = 'That is larger than 1 MiB, the limit for a settings file.';
/* This name has no extension, so raftsim detects the syntax from the text. */
const PASTED_NAME = 'settings';

const linkButton = (label, onclick) => element('button', {type: 'button', className: 'link', onclick}, label);

/* True if the settings were written or changed in the form, so that the user has no other copy. */
const hasTypedSettings = ({text, loaded}) => Boolean(text.trim()) && text !== loaded;
/* True if `fields` lack or change a value that the user gave in `earlier`. */
const losesFields = (earlier, fields) => DETAILS.some(({label}) => earlier[label] && earlier[label] !== fields[label]);

function decode(bytes) {
  const byteOrderMarks = {'255,254': 'utf-16le', '254,255': 'utf-16be'};
  return new TextDecoder(byteOrderMarks[new Uint8Array(bytes.slice(0, 2))]).decode(bytes);
}

function systemMenu(systems) {
  const names = systems.map(({name}) => name).sort(new Intl.Collator('en', {numeric: true}).compare);
  const common = COMMON_SYSTEMS.map(pattern => names.findLast(name => pattern.test(name)));
  const group = (label, list) => element('optgroup', {label},
    ...list.map(name => new Option(name.replace(/^kraft-.*/, '$& (Kafka)'), name)));
  return element('select', {}, group('Common', common),
    group('Other systems and versions', names.filter(name => !common.includes(name))));
}

function inputFor({hint, choices}) {
  if (!choices) return element('input', {placeholder: hint, maxLength: 400});
  return element('select', {}, new Option('not set', ''), ...Object.entries(choices).map(([value, label]) => new Option(label, value)));
}

export class ClusterForm {
  #inputs = new Map(); // from each of FIELDS to its control
  #text = element('textarea', {rows: 9, wrap: 'off',
    placeholder: 'Paste or drop your configuration,\nmanifest, Helm values or Compose file.\n\nLeave it empty to test the defaults.'});
  #loaded = ''; // the settings as they were last pasted or read
  #replaced = []; // what a file or the example replaced, the oldest first: the browser cannot undo a value that a script has set
  #restore = element('span', {hidden: true}, ', or ', linkButton('restore what was here', () => this.#restoreLatest()));
  #name = element('input', {...PRIVATE, placeholder: PASTED_NAME, maxLength: 100});
  #help = element('p', {className: 'hint'});
  #refusal = element('p', {id: 'cluster-refusal', role: 'alert'});
  #stop = element('button', {type: 'button', hidden: true}, 'Stop');

  /* `onChange` is called after each edit, and `onTest` when the user asks for a test or supplies a whole file. */
  constructor(catalogue, {onChange, onTest, onStop}) {
    Object.assign(this, {catalogue, onChange, onTest});
    const labelled = (field, input = inputFor(field)) => {
      this.#inputs.set(field, Object.assign(input, PRIVATE, {ariaLabel: field.label}));
      return element('label', {}, field.label, input);
    };
    const group = (kind, ...children) => element('div', {className: `group ${kind}`}, ...children);
    const chooser = element('input', {type: 'file', hidden: true, oninput: event => event.stopPropagation(), onchange: () => {
      this.readFiles([...chooser.files]);
      chooser.value = '';
    }});
    this.element = element('form', {autocomplete: 'off', oninput: () => this.#changed()},
      group('system', labelled(SYSTEM, systemMenu(catalogue.systems)), this.#help),
      group('file', labelled(SETTINGS, this.#text),
        element('span', {className: 'sources'}, linkButton('Choose a file', () => chooser.click()), ' or ',
          linkButton('try an example', () => this.#loadExample()), this.#restore, chooser),
        element('label', {className: 'name'}, 'File name', this.#name)),
      group('usual', ...DETAILS.filter(({rare}) => !rare).map(field => labelled(field)),
        element('p', {className: 'hint'}, 'What you leave empty is read from the file, or assumed.')),
      element('details', {}, element('summary', {}, 'Disks, clients and more'),
        group('rare', ...DETAILS.filter(({rare}) => rare).map(field => labelled(field)))),
      group('buttons', element('button', {type: 'submit'}, 'Run the test'), this.#stop));
    this.element.onsubmit = event => {
      event.preventDefault();
      onTest();
    };
    this.#stop.onclick = onStop;
    this.#text.onpaste = event => this.#paste(event);
    this.#showFieldsOfSystem();
  }

  get preset() { return this.#inputs.get(SYSTEM).value; }

  /* Returns the value of each control but the settings file, by its label. */
  get fields() { return Object.fromEntries([SYSTEM, ...DETAILS].map(field => [field.label, this.#inputs.get(field).value])); }

  set fields(values) {
    for (const field of [SYSTEM, ...DETAILS]) this.#inputs.get(field).value = values[field.label] ?? '';
    this.#inputs.get(SYSTEM).value ||= this.#inputs.get(SYSTEM).options[0].value; // A newer page may lack that system.
    this.#showFieldsOfSystem();
  }

  /* A draft has no settings file. */
  get draft() { return {fields: this.fields, hadFile: Boolean(this.#text.value.trim())}; }

  set draft({fields, hadFile}) {
    this.fields = fields;
    if (hadFile) this.#showRefusal(['Your settings file was not stored, because it may hold secrets. Paste or choose it again.'], this.#text);
  }

  wouldLoseWork(isDraftStored) {
    return [this.#contents, ...this.#replaced].some(contents =>
      hasTypedSettings(contents) || losesFields(contents.fields, isDraftStored ? this.fields : {}));
  }

  set running(running) { this.#stop.hidden = !running; }

  /* Returns the `values` for commandWords, and the `files` for runCommand. */
  read() {
    const values = Object.fromEntries(fieldsOf(this.preset).map(field => [field.name, this.#inputs.get(field).value.trim()]));
    values.settings &&= this.#name.value.trim().replace(/^.*\/|^[.-]+$/, '') || PASTED_NAME;
    return {values, files: values.settings ? [[values.settings, this.#text.value]] : []};
  }

  /* An outdated result may link to a field of another system, so the menu of systems stands in for it. */
  focus(field) {
    const input = this.#inputs.get(fieldsOf(this.preset).includes(field) ? field : SYSTEM);
    input.closest('details')?.setAttribute('open', '');
    input.focus();
  }

  /* Shows `message`, a list of nodes, below the field, or else below the buttons. Selects the file's `line`. */
  refuse(message, field, line) {
    this.clearRefusal();
    const input = this.#inputs.get(field);
    this.#showRefusal(message, input);
    if (input) {
      input.ariaInvalid = true;
      this.focus(field);
    }
    if (line) this.#selectLine(line);
    this.#refusal.scrollIntoView({block: 'nearest'});
  }

  #showRefusal(message, input) {
    this.#refusal.replaceChildren(...message);
    (input?.closest('.group') ?? this.element).append(this.#refusal);
  }

  clearRefusal() {
    this.#refusal.remove();
    for (const input of this.#inputs.values()) input.ariaInvalid = null;
  }

  async readFiles([file, ...others]) {
    if (!file) return;
    if (others.length) return this.#refuseFile('This page reads one file at a time.');
    if (file.size > FILE_MAX) return this.#refuseFile(TOO_LARGE);
    const text = await file.arrayBuffer().then(decode, () => null);
    if (text === null) return this.#refuseFile(`Cannot read ${file.name}. If it is a folder, choose a file in it.`);
    if (text.includes('\0')) return this.#refuseFile(`${file.name} is not text. If it is compressed, unpack it first.`);
    if (!text.trim()) return this.#refuseFile(`${file.name} is empty.`);
    this.#load(file.name, text);
  }

  /* An earlier verdict must not seem to be about the refused file. */
  #refuseFile(message) {
    this.onChange();
    this.refuse([message], SETTINGS);
  }

  /* Text that replaces everything is a new file, whose syntax the old name must not decide. */
  #paste(event) {
    const text = event.clipboardData.getData('text/plain'), {value, selectionStart, selectionEnd} = this.#text;
    const replacesAll = text.trim() && !(value.slice(0, selectionStart) + value.slice(selectionEnd)).trim();
    if (text.length <= FILE_MAX && !replacesAll) return;
    event.preventDefault();
    if (text.length > FILE_MAX) this.#refuseFile(TOO_LARGE);
    else this.#load('', text);
  }

  #loadExample() {
    const {preset, name, text} = this.catalogue.exampleSettings;
    this.#load(name, text, {[SYSTEM.label]: preset});
  }

  #load(name, text, fields = this.fields) {
    const before = this.#contents;
    this.#contents = {name, text, fields};
    this.#loaded = this.#text.value;
    if ((before.text.trim() && before.text !== this.#loaded) || losesFields(before.fields, fields)) this.#replaced.push(before);
    this.#changed();
    this.onTest();
  }

  get #contents() { return {name: this.#name.value, text: this.#text.value, loaded: this.#loaded, fields: this.fields}; }

  set #contents({name, text, loaded, fields}) {
    this.#name.value = name;
    this.#text.value = text;
    this.#loaded = loaded;
    this.fields = fields;
  }

  /* What the user has typed in the meantime is offered last. */
  #restoreLatest() {
    const before = this.#contents;
    this.#contents = this.#replaced.pop();
    if (hasTypedSettings(before) || losesFields(before.fields, this.fields)) this.#replaced.unshift(before);
    this.#changed();
  }

  #changed() {
    if (!this.#text.value) this.#name.value = '';
    this.#restore.hidden = !this.#replaced.length;
    this.clearRefusal();
    this.#showFieldsOfSystem();
    this.onChange();
  }

  #showFieldsOfSystem() {
    for (const [field, input] of this.#inputs) input.parentNode.hidden = !fieldsOf(this.preset).includes(field);
    this.#name.parentNode.hidden = !this.#text.value;
    this.#help.textContent = this.catalogue.systems.find(({name}) => name === this.preset).help;
  }

  #selectLine(number) {
    const lines = this.#text.value.split('\n').slice(0, number), end = lines.join('\n').length;
    this.#text.setSelectionRange(end - lines.at(-1).length, end);
    this.#text.scrollTo(0, number * parseFloat(getComputedStyle(this.#text).lineHeight) - this.#text.clientHeight / 2);
  }
}
