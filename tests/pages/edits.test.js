/* Tests that the playground's edits of a scenario change only one thing and keep comments. tests/pages/run runs it. */
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {withChange, withValue} from '../../sim/show/pages/playground/edits.js';
import {exampleRemovals} from '../../sim/show/pages/playground/examples.js';

const parse = text => JSON.parse(text.replace(/\/\*.*?\*\/|\/\/.*/g, ''));
const comments = text => text.match(/\/\*.*?\*\/|\/\/.*/g);
const fault = {at: '1s', do: 'cut', from: ['n1', 'n2'], to: 'a, "b"\n'};

for (const text of ['{"a": 1, "until": 1}', '{"a": 1, "until": {"b": 2}, "timeline": []}', '{"until": 1 /* x, y */ , "timeline": null}',
  '{\n  "timeline": [\n    {"do": "heal"}, // first, then\n    {"do": "crash"} // last\n  ], // why\n  "until": "failover" // end\n}',
  '{\r\n\t"seed": 3,\r\n\t"timeline": [{"do": "crash"}, {"do": "heal"}]\r\n}']) {
  const timeline = parse(text).timeline ?? [], {until, ...withoutUntil} = parse(text);
  for (const [testName, edited, wanted] of [
    ['a fault is added', withChange(text, {entry: fault, keys: {}}), {...parse(text), timeline: [...timeline, fault]}],
    ['the run is extended', withChange(text, {entry: fault, keys: {until: null, duration: '9s'}}),
      {...withoutUntil, duration: '9s', timeline: [...timeline, fault]}],
    ['the seed is set', withValue(text, ['seed'], 7), {...parse(text), seed: 7}],
    ['missing parents are created', withValue(text, ['x', 'y', 0], 1), {...parse(text), x: {y: [1]}}],
  ])
    test(`${testName} in ${JSON.stringify(text)}`, () => {
      assert.deepEqual(parse(edited), wanted);
      assert.deepEqual(comments(edited), comments(text));
    });
}

test("a change to an example removes the example's description and checks, and keeps those of the user", () => {
  const example = {name: 'one', description: 'old', expect: {a: 1, b: 2}, sweep: {expect: {c: 3}}};
  const removed = changes => exampleRemovals(JSON.stringify({...example, ...changes}), [JSON.stringify(example)]).edits.map(String);
  assert.deepEqual(removed({}), ['expect', 'sweep,expect', 'description']);
  assert.deepEqual(removed({description: 'mine', expect: {a: 1, b: 5}}), ['expect,a', 'sweep,expect']);
  assert.deepEqual(removed({name: 'mine'}), []);
});
