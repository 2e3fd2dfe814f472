/* Tests that the playground's edits of a scenario change only one thing and keep comments. tests/pages/run runs it. */
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {changesToAddToTimeline, changesToSetKey} from '../../reports/pages/playground/edits.js';

const apply = (text, changes) => changes.toSorted((a, b) => b.from - a.from)
  .reduce((edited, {from, to = from, insert = ''}) => edited.slice(0, from) + insert + edited.slice(to), text);
const parse = text => JSON.parse(text.replace(/\/\*.*?\*\/|\/\/.*/g, ''));
const comments = text => text.match(/\/\*.*?\*\/|\/\/.*/g);
const fault = {at: '1s', do: 'cut', from: ['n1', 'n2'], to: 'a, "b"\n'};

for (const text of ['{"a": 1, "until": 1}', '{"a": 1, "until": {"b": 2}, "timeline": []}', '{"until": 1 /* x, y */ , "timeline": null}',
  '{\n  "timeline": [\n    {"do": "heal"}, // first, then\n    {"do": "crash"} // last\n  ], // why\n  "until": "failover" // end\n}',
  '{\r\n\t"seed": 3,\r\n\t"timeline": [{"do": "crash"}, {"do": "heal"}]\r\n}']) {
  const timeline = parse(text).timeline ?? [];
  for (const [testName, changes, wanted] of [
    ['a fault is added', changesToAddToTimeline(text, fault), {...parse(text), timeline: [...timeline, fault]}],
    ['the seed is set', changesToSetKey(text, 'seed', 7), {...parse(text), seed: 7}],
  ])
    test(`${testName} in ${JSON.stringify(text)}`, () => {
      assert.deepEqual(parse(apply(text, changes)), wanted);
      assert.deepEqual(comments(apply(text, changes)), comments(text));
    });
}
