import { expect, it } from 'vitest';
import type { Policy } from '../api/management';
import { describeKeys, labelsFrom, withLabels } from '../parts/fieldLabels';
import { policyFieldLabel } from './policyFields';

const policy: Pick<Policy, 'things'> = {
  things: [
    { kind: 'tree', name: '' },
    { kind: 'database', name: '' },
  ],
};

it.each([
  ['things[0].name', 'Path of item 1'],
  ['things[1].name', 'Name of item 2'],
  ['things[1].server.data', 'Data directory of item 2'],
  ['things[0].exclude[3]', 'Exclude pattern of item 1'],
  ['things[1]', 'Item 2'],
  ['retention.keep.daily', 'Keep daily'],
  ['verification.checkWhen', 'Vault check schedule'],
  ['retention.keep.within', 'Recovery window'],
  ['retention.delay', 'Undo period'],
  ['retention.when', undefined],
])('%s is called %s in the form', (field, label) => {
  expect(policyFieldLabel(field, policy)).toBe(label);
});

it('an error names each invalid key by its label', () => {
  const keys = ['things[0].name', 'other'].map((key) => ({ key, message: 'is missing.' }));
  const labelOf = (field: string) => policyFieldLabel(field, policy);
  expect(describeKeys(keys, labelOf)).toBe('Path of item 1 is missing.\nother is missing.');
  expect(describeKeys(undefined, labelOf)).toBeNull();
});

it('a form names its own field in place of a flag, except within a command', () => {
  expect(withLabels("Correct --to, or run 'holdfast role move web --to b'.", labelsFrom({ to: 'Target' }))).toBe(
    "Correct “Target”, or run 'holdfast role move web --to b'.",
  );
});
