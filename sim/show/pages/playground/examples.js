/* Finds what is left of a shipped example's description and checks in a scenario. They describe the example's own run,
 * so an added action or an applied fix invalidates them. Checks that the user wrote or changed are not touched. */
import {parse} from 'jsonc-parser';

const isSame = (a, b) => JSON.stringify(a) === JSON.stringify(b);

/* Returns the paths of the checks at `path` that are still the example's. */
function unchangedChecks(path, checks, original) {
  const names = Object.keys(checks ?? {}), unchanged = names.filter(name => isSame(checks[name], original?.[name]));
  return unchanged.length && unchanged.length === names.length ? [path] : unchanged.map(name => [...path, name]);
}

/* Returns {edits, note}: the list for withValues that removes them from `text`, and what to tell the user, or ''. */
export function exampleRemovals(text, exampleTexts) {
  const scenario = parse(text) ?? {};
  const example = exampleTexts.map(one => parse(one)).find(({name}) => name && name === scenario.name);
  if (!example) return {edits: [], note: ''};
  const checks = [...unchangedChecks(['expect'], scenario.expect, example.expect),
    ...unchangedChecks(['sweep', 'expect'], scenario.sweep?.expect, example.sweep?.expect)];
  return {edits: [...checks, ...scenario.description === example.description ? [['description']] : []].map(path => [path]),
    note: checks.length ? "The example's own checks no longer apply, and were removed." : ''};
}
