import { expect, it } from 'vitest';
import { asked, counted, fitting, isUnfiltered, sorted, type Choice } from './rows';

interface Row { name: string; state: string; kind: string; size?: number | null }
const rows: Row[] = [
  { name: 'web-10', state: 'online', kind: 'role', size: 3 }, { name: 'web-9', state: 'failed', kind: 'role', size: null }, { name: 'nightly', state: 'online', kind: 'job', size: 12 },
];
const choices: Choice<Row>[] = [{ name: 'state', label: 'State', of: row => row.state }, { name: 'kind', label: 'Kind', of: row => row.kind, initial: 'role' }];
const names = (text: string, address: string) => fitting(rows, text, row => row.name, choices, new URLSearchParams(address)).map(row => row.name);

it('narrows a list by its text and its choices, which begin with the initial one', () => {
  expect(names('', '')).toEqual(['web-10', 'web-9']);
  expect(names('', 'kind=all')).toEqual(['web-10', 'web-9', 'nightly']);
  expect(names('', 'kind=all&state=online')).toEqual(['web-10', 'nightly']);
  expect(names('WEB-1', 'state=online')).toEqual(['web-10']);
  expect(asked(choices[1]!, new URLSearchParams('kind=all'))).toBeNull();
});

it('says how many rows each choice would leave', () => {
  expect(counted(rows, row => row.state)).toEqual([['online', 2], ['failed', 1]]);
});

it('sorts numbers in names as numbers, and what has no value last either way', () => {
  expect(sorted(rows, row => row.name, false).map(row => row.name)).toEqual(['nightly', 'web-9', 'web-10']);
  expect(sorted(rows, row => row.size, false).map(row => row.size)).toEqual([3, 12, null]);
  expect(sorted(rows, row => row.size, true).map(row => row.size)).toEqual([12, 3, null]);
});

it('applies an initial choice to a short list too, so that a failing job is not listed as an online role', () => {
  const kind = [{ name: 'kind', label: 'Kind', of: (row: string) => row, initial: 'role' }];

  expect(isUnfiltered(['role', 'job'], kind, new URLSearchParams())).toBe(false);
  expect(isUnfiltered(['role'], kind, new URLSearchParams())).toBe(true);
});
