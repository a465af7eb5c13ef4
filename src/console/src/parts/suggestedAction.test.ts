import { expect, test } from 'vitest';
import { problemOf } from '../api/problem';
import { describeAction } from './suggestedAction';

test.each([
  ['show', 'role:web@a', '/roles/web', 'Open role web'],
  ['show', 'postgresql:shop/timeline-2', '/databases/shop', 'Open database shop'],
  ['show', 'vault', '/vaults', 'Open the vaults'],
  ['show', 'coverage:disk:shop/data/rpo-missed', '/items?id=disk%3Ashop%2Fdata', 'Open the item'],
  ['stop', 'role:web', '/roles/web', 'Open role web to stop it'],
  ['endMaintenance', 'shared-volume:data', '/shared-volumes', 'Open the shared volumes to end maintenance'],
])('%s %s links to %s', (verb, subject, page, label) => {
  expect(describeAction({ verb, subject })).toEqual({ page, label });
});

test("an error's advice to start a role becomes a button", async () => {
  const body = JSON.stringify({ details: { action: { verb: 'start', subject: 'role:web' } } });
  const { details } = await problemOf(new Response(body, { status: 409 }));

  expect(describeAction(details.action)).toMatchObject({ label: 'Start role web', roleToStart: 'web' });
});

test.each([undefined, { verb: 'later', subject: 'role:web' }, { verb: 'show', subject: 'later:web' }])(
  '%o leaves the hint in place',
  (action) => expect(describeAction(action)).toBeNull(),
);
