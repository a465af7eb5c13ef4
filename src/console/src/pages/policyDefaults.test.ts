import { expect, test } from 'vitest';
import { optionsInWords, suggestedPolicy, withDefaultName, withDefaults } from './policyDefaults';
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

test('a new policy has an undo period', () => {
  expect(daily.retention?.delay).toBe('7d');
  expect(optionsInWords(daily)).toContain('12 monthly backups, and deletes the others after an undo period of 7d.');
});

test('a database adds a recovery window to the counted rules', () => {
  const database = withDefaults(daily, { ...daily, things: [{ kind: 'database', name: 'shop' }] }, vaults);

  expect(database.retention?.keep).toEqual({ within: '14d', daily: '7', weekly: '5', monthly: '12' });
  expect(optionsInWords(database)).toContain('keeps all backups of the last 14d and 7 daily,');
  expect(withDefaults(database, { ...database, things: [] }, vaults).retention).toEqual(daily.retention);
});
