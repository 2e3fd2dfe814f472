/* Implements the scenario editor with CodeMirror. It completes from the JSON Schema and marks raftsim's errors. */
import {snippet} from '@codemirror/autocomplete';
import {history, invertedEffects, isolateHistory, undo, undoDepth} from '@codemirror/commands';
import {json, jsonLanguage} from '@codemirror/lang-json';
import {HighlightStyle, syntaxHighlighting} from '@codemirror/language';
import {lintGutter, setDiagnostics} from '@codemirror/lint';
import {EditorState, StateEffect, StateField} from '@codemirror/state';
import {tags} from '@lezer/highlight';
import {basicSetup, EditorView} from 'codemirror';
import {getLanguageService} from 'vscode-json-languageservice';
import {TextDocument} from 'vscode-languageserver-textdocument';
import {SCENARIO_FILE} from './command.js';
import {valueAt} from './edits.js';

const theme = [
  EditorView.theme({
    '&': {height: '100%', fontSize: '12px', backgroundColor: 'var(--paper)', color: 'var(--ink)'},
    '&.cm-focused': {outline: '2px solid var(--link)', outlineOffset: '-2px'},
    '.cm-scroller': {fontFamily: 'var(--mono)'},
    '.cm-line': {paddingLeft: '8ch', textIndent: '-7.5ch'}, // indents the rest of a wrapped line
    '.cm-cursor': {borderColor: 'var(--ink)'},
    '.cm-gutters, .cm-tooltip, .cm-panels': {backgroundColor: 'var(--box)', color: 'var(--faint)', borderColor: 'var(--line)'},
    '.cm-tooltip': {color: 'var(--ink)', maxWidth: '90vw'},
    '.cm-foldGutter': {display: 'none !important'},
    '.cm-activeLine, .cm-activeLineGutter': {backgroundColor: 'var(--gap)'},
    '.cm-selectionBackground': {backgroundColor: 'var(--cut) !important'},
  }),
  syntaxHighlighting(HighlightStyle.define([
    {tag: tags.propertyName, color: 'var(--link)'},
    {tag: tags.string, color: 'var(--good)'},
    {tag: [tags.number, tags.bool, tags.null], color: 'var(--ask)'},
  ])),
];

/* Converts a snippet from VS Code's syntax ("$1"), which the language service uses, to CodeMirror's ("${1}"). */
const toCodeMirrorSnippet = text => text.replace(/\$(\d+)/g, '${$1}').replace(/\\([$\\])/g, '$1');

function makeSchemaCompleter(schema) {
  const service = getLanguageService({});
  service.configure({schemas: [{uri: 'raftsim:scenario', fileMatch: [SCENARIO_FILE], schema}]});
  return async context => {
    if (!context.explicit && !context.matchBefore(/(?:^|[\s[{:,])"[\w.-]*/)) return null;
    const document = TextDocument.create(SCENARIO_FILE, 'json', 0, context.state.doc.toString());
    const {items} = await service.doComplete(document, document.positionAt(context.pos), service.parseJSONDocument(document));
    const range = items[0]?.textEdit?.range;
    if (!range) return null;
    const from = document.offsetAt(range.start), end = document.offsetAt(range.end);
    return {from, options: items.map(({label, filterText, textEdit, documentation}) => ({
      label: filterText ?? label,
      info: documentation?.value ?? documentation,
      /* Replace up to `end`, so that the closing quote after the cursor is replaced too. */
      apply: (view, option, start, to) =>
        snippet(toCodeMirrorSnippet(textEdit.newText))(view, option, start, Math.max(to, end)),
    }))};
  };
}

/* Parses raftsim's "scenario.json:LINE:COLUMN: message" errors into CodeMirror diagnostics. An error without a line
 * number is placed at the start of the text. */
function parseErrors(doc, stderr) {
  return stderr.trim().split(/\n(?!\s)/).map(text => {
    const [, number, column, message] = /^[^:]*:(\d+):(\d+): ([^]*)/.exec(text) ?? [];
    if (!message) return {from: 0, to: 0, message: text, severity: 'error'};
    const line = doc.line(Math.min(Number(number), doc.lines));
    const from = line.from + [...line.text].slice(0, column - 1).join('').length;
    const token = /^(?:"(?:[^"\\]|\\.)*"|[\w.+-]+|.?)/.exec(doc.sliceString(from, line.to))[0];
    return {from, to: from + token.length, line: line.number, message, severity: 'error'};
  });
}

/* The origin, {isPrivate}, stands for the scenario that was last loaded. Undo and redo restore it with the text. */
const setOrigin = StateEffect.define();
const originSetBy = transaction => transaction.effects.findLast(effect => effect.is(setOrigin))?.value;
const origin = StateField.define({create: () => ({isPrivate: false}), update: (old, transaction) => originSetBy(transaction) ?? old});
const undoableOrigin = invertedEffects.of(transaction => originSetBy(transaction) ? [setOrigin.of(transaction.startState.field(origin))] : []);

function isEditOfWholeText(transaction) {
  let isWhole = false;
  transaction.changes.iterChangedRanges((from, to) => { isWhole ||= to - from === transaction.startState.doc.length; });
  return isWhole && (transaction.isUserEvent('input') || transaction.isUserEvent('delete'));
}

/* Text that replaces all of a private scenario is not private, unless it is that scenario again, as after cut and paste. */
function originOfPastedText() {
  let privateName;
  return EditorState.transactionExtender.of(transaction => {
    if (!isEditOfWholeText(transaction)) return null;
    const {startState, newDoc} = transaction, wasPrivate = startState.field(origin).isPrivate;
    if (wasPrivate) privateName = valueAt(startState.doc.toString(), 'name');
    const isPrivate = privateName !== undefined && valueAt(newDoc.toString(), 'name') === privateName;
    return isPrivate === wasPrivate ? null : {effects: setOrigin.of({isPrivate})};
  });
}

/* Returns the transaction that changes the text as one undo step, and scrolls to the first difference. */
function changeTo(state, text, effects) {
  const old = state.doc.toString();
  let from = 0;
  while (from < old.length && old[from] === text[from]) from++;
  return state.update({changes: {from, to: old.length, insert: text.slice(from)}, annotations: isolateHistory.of('full'),
    selection: {anchor: from}, scrollIntoView: true, effects});
}

const withoutRepeats = list => list.filter(({text}, index) => index === list.findLastIndex(one => one.text === text));

export class Editor {
  #extensions;
  #replaced = []; // the contents that another scenario has replaced, the oldest first

  /* Creates the editor, which calls `onChange(isOtherScenario)` after each edit. It lives in a shadow root, where
   * CodeMirror can add styles without a <style> element. The Content Security Policy would block such an element. */
  constructor(parent, schema, onChange) {
    const root = parent.attachShadow({mode: 'open'});
    this.#extensions = [
      basicSetup, json(), jsonLanguage.data.of({autocomplete: makeSchemaCompleter(schema)}), lintGutter(), theme,
      EditorView.lineWrapping, EditorView.contentAttributes.of({'aria-label': 'Scenario'}),
      history({minDepth: Infinity}), undoableOrigin, originOfPastedText(),
      EditorView.updateListener.of(({docChanged, transactions}) => {
        const isOtherScenario = transactions.some(originSetBy);
        if (docChanged || isOtherScenario) onChange(isOtherScenario);
      }),
    ];
    this.view = new EditorView({root, parent: root, extensions: [this.#extensions, origin]});
  }

  get text() { return this.view.state.doc.toString(); }
  /* True while the scenario comes from a user's settings file. Such a scenario never enters a URL. */
  get isPrivate() { return this.view.state.field(origin).isPrivate; }
  /* Returns what `load` takes. */
  get contents() { return {text: this.text, isPrivate: this.isPrivate}; }
  /* Returns what `reset` takes: all contents that the user has not edited away, the present ones last. */
  get kept() { return withoutRepeats([...this.#replaced, this.contents]); }
  /* Returns the number of changes that can be undone. */
  get steps() { return undoDepth(this.view.state); }
  undo() { undo(this.view); }

  change(text, effects = []) { this.view.dispatch(changeTo(this.view.state, text, effects)); }

  /* Changes to another scenario, as one undo step. Does nothing if the editor holds that scenario already. */
  load({text, isPrivate = false}) {
    if (text === this.text && isPrivate === this.isPrivate) return;
    this.#replaced = this.kept;
    this.change(text, setOrigin.of({isPrivate}));
  }

  /* Shows the last contents of the list, and makes the others the undo history. This does not call `onChange`. */
  reset(list) {
    const all = withoutRepeats(list), [{text: doc, isPrivate = false}, ...later] = all;
    let state = EditorState.create({doc, extensions: [this.#extensions, origin.init(() => ({isPrivate}))]});
    for (const {text, isPrivate = false} of later) ({state} = changeTo(state, text, setOrigin.of({isPrivate})));
    this.#replaced = all.slice(0, -1);
    this.view.setState(state);
  }

  /* Marks raftsim's errors, or removes all marks if `stderr` is empty. Returns the errors. */
  markErrors(stderr) {
    const errors = stderr ? parseErrors(this.view.state.doc, stderr) : [];
    this.view.dispatch(setDiagnostics(this.view.state, errors));
    return errors;
  }

  select({from, to}) {
    const end = this.view.state.doc.length;
    this.view.dispatch({selection: {anchor: Math.min(from, end), head: Math.min(to, end)}, scrollIntoView: true});
    this.view.focus();
  }
}
