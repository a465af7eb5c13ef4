import { expect, test } from 'vitest';
import { overviewBadge, summarizeCoverage } from './coverage';

const summary = { items: 3, protected: 1, openGaps: 0, acceptedGaps: 2 };

test('the overview is healthy only while no gap is open', () => {
  expect(overviewBadge('ok', summary).tone).toBe('ok');
  expect(overviewBadge('ok', { ...summary, openGaps: 1 })).toMatchObject({ tone: 'bad', text: '1 coverage gap' });
  expect(overviewBadge('ok', null).tone).toBe('warn');
  expect(overviewBadge('no-quorum', summary).text).toBe('Store: no-quorum');
});

test('accepted gaps are not shown as protection', () => {
  expect(summarizeCoverage(summary).text).toBe('1 of 3 items protected, 2 gaps accepted');
});
