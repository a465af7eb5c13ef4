import { expect, test } from 'vitest';
import { recoveryState } from './recoveryState';

test('a recovery that ended with an error has failed, and one without was interrupted', () => {
  expect(recoveryState({ running: true, error: null })).toBe('Running');
  expect(recoveryState({ running: false, error: 'The disk is full.' })).toBe('Failed');
  expect(recoveryState({ running: false, error: null })).toBe('Interrupted');
});
