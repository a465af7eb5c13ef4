import { expect, test } from 'vitest';
import { lossOf, summarize } from './databaseText';
import { changesTo, formatParameters } from './settingsDraft';

const before = {
  parameters: { log_line_prefix: "%m 'x' ", search_path: '', work_mem: '8MB' },
  pgHba: ['hostssl all all all scram-sha-256'],
};
const rules = before.pgHba.join('\n');

test('an unedited form changes nothing', () => {
  expect(changesTo(before, formatParameters(before.parameters), rules)).toEqual({
    settings: { parameters: {}, pgHba: null },
    resetParameters: [],
  });
});

test('edited lines are set and removed lines are reset', () => {
  expect(changesTo(before, "Work_Mem=16MB\n\nsearch_path = ''", '')).toEqual({
    settings: { parameters: { work_mem: '16MB' }, pgHba: [] },
    resetParameters: ['log_line_prefix'],
  });
});

test('a malformed or repeated parameter is rejected', () => {
  expect(() => changesTo(before, 'work_mem 16MB', rules)).toThrow('name = value');
  expect(() => changesTo(before, 'work_mem = 1MB\nWORK_MEM = 2MB', rules)).toThrow('set twice');
});

test('only a promotion without risk is shown as lossless', () => {
  expect(lossOf({ mayHaveLostCommits: false, lostBytes: 512 })).toBe('None');
  expect(lossOf({ mayHaveLostCommits: true, lostBytes: 0 })).toBe('Commits may be lost');
});

test('the overview shows the worst database', () => {
  const degraded = { name: 'a', health: 'degraded' } as const;
  expect(summarize([{ name: 'b', health: 'healthy' }]).tone).toBe('ok');
  expect(summarize([degraded]).tone).toBe('warn');
  expect(summarize([degraded, { name: 'b', health: 'blocked' }]).tone).toBe('bad');
});
