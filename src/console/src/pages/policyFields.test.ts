import { expect, it } from 'vitest';
import type { Policy } from '../api/management';
import { withLabels } from '../parts/fieldLabels';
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
  ['retention.delay', undefined],
])('%s is called %s in the form', (field, label) => {
  expect(policyFieldLabel(field, policy)).toBe(label);
});

it('an error names the label at the start of each line and keeps the rest', () => {
  const text = 'things[0].name is missing.\nvaults: is empty; see name.\nNothing else.';
  expect(withLabels(text, (field) => policyFieldLabel(field, policy))).toBe(
    'Path of item 1 is missing.\nVaults is empty; see name.\nNothing else.',
  );
});
