import { expect, it } from 'vitest';
import { shortVersion, usageOf, workloadOf } from './nodeText';

it('names the roles of a node and counts its jobs', () => {
  expect(workloadOf(['web', 'nightly', 'check'], new Set(['nightly', 'check']))).toBe('web; 2 jobs');
  expect(workloadOf([], new Set())).toBe('');
});

it('shortens the commit in a version', () => {
  expect(shortVersion('0.1.0+31c44a50e758f87171ecfc6e086e5eb3fff7e70a')).toBe('0.1.0+31c44a50');
});

it('does not show the size of an unmounted volume as its used space', () => {
  expect(usageOf(null, 2 ** 30).text).toBe('unknown, of 1.00 GiB');
  expect(usageOf(96, 100)).toEqual({ text: '96 B of 100 B (96 %)', isFull: true });
});
