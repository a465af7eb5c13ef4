import { expect, test } from 'vitest';
import { reword, separate } from './serverWording';
import { labelsFrom, withLabels } from './fieldLabels';

test.each([
  [
    "Run 'holdfast role explain web', fix the cause, then run 'holdfast role start web'.",
    'Open the page of role web, fix the cause, then start role web.',
  ],
  ["It waits. 'holdfast role explain db-1' shows why.", 'It waits. The page of role db-1 shows why.'],
  ['Move it: holdfast history move --nodes a,b,c', 'Move it: use Administer > Settings'],
  [
    'To accept: holdfast role failback web (to decline: holdfast role failback web --no)',
    'To accept: choose Fail back on the page of role web (to decline: choose Decline failback)',
  ],
])('rewords %s', (text, expected) => {
  expect(reword(text)).toBe(expected);
});

test.each(["Run 'holdfast job run prune --dry-run'.", 'Try: holdfast coverage protect db'])(
  'leaves %s alone',
  (text) => {
    expect(reword(text)).toBe(text);
  },
);

test('advice for a shell is kept whole, apart from the prose', () => {
  expect(separate("Nothing was changed. Use 'holdfast sync run --dry-run'. Then retry.", 'hint')).toEqual({
    prose: 'Nothing was changed. Then retry.',
    shell: "Use 'holdfast sync run --dry-run'.",
  });
});

test('a choice that needs no shell stays visible', () => {
  expect(separate('Choose another file, or add --overwrite.', 'hint')).toEqual({
    prose: 'Choose another file.',
    shell: 'Or add --overwrite.',
  });
});

test('the cause of a failure is never hidden', () => {
  const cause = "tar exited with 2: unrecognized option '--fast'.";

  expect(separate(cause, 'message')).toEqual({ prose: cause, shell: '' });
});

test('causes below a heading stay visible', () => {
  const text = "There are errors.\nLine 2: no device; see 'lsblk --fs'.\nname: bad. Exit 2: no --fast.";

  expect(separate(text, 'message')).toEqual({
    prose: 'There are errors.\nLine 2: no device.\nname: bad. Exit 2: no --fast.',
    shell: "See 'lsblk --fs'.",
  });
});

test('a form names its own field in place of a flag, except within a command', () => {
  expect(withLabels("Correct --to, or run 'holdfast role move web --to b'.", labelsFrom({ to: 'Target' }))).toBe(
    "Correct “Target”, or run 'holdfast role move web --to b'.",
  );
});
