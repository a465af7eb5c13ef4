import { expect, test } from 'vitest';
import { matching } from './ranking';

const entries = [
  ...['old-web', 'web10', 'web2', 'web', 'db'].map((name) => ({ kind: 'Role', name, to: '/' })),
  { kind: 'Protected item', name: '/srv/Web (a+b)', detail: 'daily', to: '/' },
];
const names = (query: string) => matching(entries, query).map(({ name }) => name);

test('an exact name comes first, then prefixes in numeric order', () => {
  expect(names(' WEB ')).toEqual(['web', 'web2', 'web10', '/srv/Web (a+b)', 'old-web']);
});

test('a kind or detail narrows a search, but is no match by itself', () => {
  expect(names('daily web')).toEqual(['/srv/Web (a+b)']);
  expect(names('role')).toEqual([]);
});

test('the query is text, not a pattern', () => {
  expect(names('(a+')).toHaveLength(1);
  expect(names('.*')).toEqual([]);
});
