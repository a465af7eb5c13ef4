import { expect, test } from 'vitest';
import type { PolicyThing } from '../api/management';
import { withKind } from './policyKinds';

const directory: PolicyThing = { kind: 'tree', name: '/srv', with: 'web', exclude: ['*.tmp'], allowEmpty: true };

test('an item keeps only the keys that its new kind takes', () => {
  expect(withKind(directory, 'image', ['a'])).toEqual({ kind: 'image', name: '/srv', with: 'web' });
  expect(withKind(directory, 'cluster', ['a'])).toEqual({ kind: 'cluster', name: '*' });
  expect(withKind(directory, 'volume', ['a'])).toEqual({ ...directory, kind: 'volume', with: undefined });
});

test('the only node is filled in where a kind needs one', () => {
  const blank: PolicyThing = { kind: 'tree', name: '' };

  expect(withKind(blank, 'image', ['a']).node).toBe('a');
  expect(withKind(blank, 'machine', ['a'])).toEqual({ kind: 'machine', name: 'a' });
  expect(withKind(blank, 'machine', ['a', 'b']).name).toBe('');
});
