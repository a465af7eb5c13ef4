import { expect, test } from 'vitest';
import { suggestedPolicy, withDefaultName, withDefaults } from './policyDefaults';
import { changed } from './policyDraft';

const vaults = [{ name: 'office', location: '/srv/vault', node: 'a' }];
const daily = suggestedPolicy('daily', 'root', vaults);
const weekly = changed(daily, ['schedule', 'when'], '0 6 * * 0');

test('a vault in a directory binds the policy to its node', () => {
  expect(daily).toMatchObject({ things: [{ node: 'a' }], schedule: { required: ['a'] } });
});

test('the name and the RPO follow the schedule until they are edited', () => {
  expect(withDefaultName(daily, weekly).name).toBe('weekly');
  expect(withDefaults(daily, weekly, vaults).rpoSeconds).toBe(170 * 3600);
  expect(withDefaultName(daily, { ...weekly, name: 'gold' }).name).toBe('gold');
  expect(withDefaults(daily, { ...weekly, rpoSeconds: 60 }, vaults).rpoSeconds).toBe(60);
});
