import { expect, it } from 'vitest';
import type { DatabaseInVault } from '../api/management';
import { emptyDraft, isPlaced, keyOf, wantedOf } from './databaseDraft';

const orders: DatabaseInVault = { name: 'orders', engine: 'postgresql', id: '7', latest: '2026-11-21T12:00:00Z', anyPoint: true, walGaps: [], bases: [{ snapshot: 'aa', taken: '2026-11-21T02:00:00Z', bytes: 5, consistency: 'application' }] };
const older: DatabaseInVault = { ...orders, id: '6' };
const draft = { ...emptyDraft, key: keyOf(orders) };

it('the latest point needs nothing but the database, and says which of two with one name', () => {
  expect(wantedOf(draft, [older, orders])).toEqual({ name: 'orders', id: '7' });
  expect(wantedOf(emptyDraft, [orders])).toBeNull();
});

it('a time is sent as one that has a zone, and is needed when a time is wanted', () => {
  expect(wantedOf({ ...draft, point: 'time' }, [orders])).toBeNull();
  expect(wantedOf({ ...draft, point: 'time', time: '2026-11-21T13:05' }, [orders])?.time).toBe(new Date('2026-11-21T13:05').toISOString());
});

it('the end of a backup is that of one there is', () => {
  expect(wantedOf({ ...draft, point: 'base', base: 'aa' }, [orders])).toEqual({ name: 'orders', id: '7', base: 'aa', immediate: true });
  expect(wantedOf({ ...draft, point: 'base', base: 'bb' }, [orders])).toBeNull();
});

it('a dump names its database, and tables only with it', () => {
  expect(wantedOf({ ...draft, dump: true }, [orders])).toBeNull();
  expect(wantedOf({ ...draft, dump: true, only: ' shop ', tables: 'a, b,' }, [orders])).toEqual({ name: 'orders', id: '7', only: 'shop', tables: ['a', 'b'] });
  expect(wantedOf({ ...draft, only: 'shop', tables: 'a' }, [orders])).toEqual({ name: 'orders', id: '7' });
});

it('it goes to a folder of a node, never to the root', () => {
  expect(isPlaced({ ...draft, node: 'a', target: '/srv/restored' })).toBe(true);
  expect(isPlaced({ ...draft, node: 'a', target: '/' })).toBe(false);
  expect(isPlaced({ ...draft, node: '', target: '/srv' })).toBe(false);
});

it('a restore replaces the source only when that is chosen, and a dump never does', () => {
  expect(wantedOf({ ...draft, replaceSource: true }, [orders])?.replaceSource).toBe(true);
  expect(wantedOf({ ...draft, replaceSource: true, dump: true, only: 'a' }, [orders])).not.toHaveProperty('replaceSource');
});

it('a timeline is a positive number', () => {
  expect(wantedOf({ ...draft, timeline: '2', untilSnapshot: 'aa' }, [orders])).toMatchObject({ timeline: 2, untilSnapshot: 'aa' });
  expect(wantedOf({ ...draft, timeline: 'two' }, [orders])).toBeNull();
});
