import { beforeEach, expect, test, vi } from 'vitest';
import { Problem } from '../../api/problem';
import { commonPath, databaseOf, defaultDraft, methodsFor, problemOf, type Backup, type Draft } from './draft';
import { listFirst } from './listing';
import { planRestore } from './plan';
import { databaseAt, endOf, nameOf } from './points';

const call = vi.hoisted(() => vi.fn());
vi.mock('../../api/world', () => ({ call }));
beforeEach(() => void call.mockReset());

const files: Backup = { kind: 'files', store: 'main', snapshot: 'ab12', paths: ['/srv/data'] };
const database: Backup = { ...files, kind: 'database', database: { name: 'shop' }, hasWal: true };
const draftOf = (backup: Backup, change: Partial<Draft> = {}) => ({
  ...defaultDraft(backup),
  node: 'a',
  target: '/srv/new',
  ...change,
});

async function started(backup: Backup, change?: Partial<Draft>) {
  const plan = await planRestore(backup, draftOf(backup, change));
  await plan.start('');
  return { plan, body: call.mock.lastCall?.[1].body };
}

test('a restore may overwrite only if its preview said so', async () => {
  call.mockResolvedValue({ reason: '', figures: { overwritten: 0 } });
  expect(await started(files)).toMatchObject({ plan: { overwrites: undefined }, body: { overwrite: false } });

  call.mockResolvedValue({ reason: '', figures: { overwritten: 2 } });
  expect(await started(files)).toMatchObject({ plan: { overwrites: { typed: 'a' } }, body: { overwrite: true } });
});

test('a selection that is too large to preview never overwrites', async () => {
  const tooLarge = new Problem(409, 'look.too-long', '', 'Too long.');
  call.mockRejectedValueOnce(tooLarge);
  expect((await started(files)).body.overwrite).toBe(false);

  call.mockRejectedValueOnce(tooLarge);
  await expect(started(files, { inPlace: true, paths: ['/srv/data'] })).rejects.toBe(tooLarge);
});

test('the end of the earlier server on a timeline comes from the dry run', async () => {
  call.mockResolvedValue({ reason: '', reusedTimelines: [{ timeline: 2, untilSnapshot: '0a1b2c3d' }] });

  expect((await started(database, { timeline: '2', earlierServer: true })).body.database.untilSnapshot).toBe(
    '0a1b2c3d',
  );
  await expect(started(database, { timeline: '3', earlierServer: true })).rejects.toThrow('No second server');
});

test('a node that reports no timelines never restores the later server instead', async () => {
  call.mockResolvedValue({ reason: '' });

  await expect(started(database, { timeline: '2', earlierServer: true })).rejects.toThrow('Choose an upgraded node');
});

test('a preview shows the fields of the dry run, or else its text', async () => {
  call.mockResolvedValue({ reason: 'All.', notes: ['Copy.'], warnings: ['Gap.'], startCommand: 'pg_ctl' });
  expect((await started(database)).plan).toMatchObject({ notes: ['Copy.', 'Warning: Gap.'], command: 'pg_ctl' });

  call.mockResolvedValue({ reason: 'All.' });
  expect((await started(database)).plan.notes).toEqual(['All.']);
});

test('the errno tells a missing target from a file', async () => {
  const exported = (errno?: number) => {
    call.mockRejectedValueOnce(new Problem(409, 'directory.unreadable', '', 'Cause.', null, { errno }));
    return started(files, { method: 'export' });
  };

  expect((await exported(2)).plan.notes).toEqual([]);
  expect((await exported()).plan.notes).toEqual(['The target could not be checked. Cause.']);
  await expect(exported(20)).rejects.toThrow('is in use');
});

test('only methods that fit are offered', () => {
  expect(methodsFor(files)).toEqual(['files', 'instantRestore', 'mount']);
  expect(methodsFor({ ...files, volumes: ['db/disk'] })).toContain('volume');
  expect(methodsFor({ ...database, hasWal: false })).toEqual(['database', 'dump']);
});

test.each<Partial<Draft>>([
  { target: '//' },
  { target: 'srv' },
  { inPlace: true },
  { timeline: '0' },
  { method: 'dump' },
])('%o is refused', (change) => {
  expect(problemOf(files, draftOf(files))).toBeNull();
  expect(problemOf(files, draftOf(files, change))).not.toBeNull();
});

test('a dump never replaces the source', () => {
  const draft = draftOf(database, { method: 'dump', only: ' app ', tables: 'a, b,', replaceSource: true });

  expect(databaseOf({ name: 'shop' }, draft)).toEqual({ name: 'shop', only: 'app', tables: ['a', 'b'] });
});

test('replay options have one entry on each line', () => {
  const draft = draftOf(database, { skipGtids: '0-1-7\n 0-1-9 \n', serverOptions: 'old_mode=A,B' });

  expect(databaseOf({ name: 'shop' }, draft)).toEqual({
    name: 'shop',
    replaceSource: false,
    skipGtids: ['0-1-7', '0-1-9'],
    serverOptions: ['old_mode=A,B'],
  });
});

test('a time selects the database that had the name then', () => {
  const both = ['2026-01-01', '2026-02-01'].map((taken) => ({
    name: 'shop',
    engine: 'postgresql',
    id: taken,
    latest: taken,
    anyPoint: true,
    walGaps: null,
    bases: [{ snapshot: taken, taken, bytes: 1, consistency: 'application' }],
  }));

  expect(['2025-12-01', '2026-01-15', 'latest'].map((time) => databaseAt(both, null, time)?.id)).toEqual([
    undefined,
    '2026-01-01',
    '2026-02-01',
  ]);
});

test('browsing starts in the directory that holds the backup', async () => {
  expect([['/srv/a/x', '/srv/ab'], ['C:\\Users'], []].map(commonPath)).toEqual(['/srv', '/', '/']);

  call.mockResolvedValue([{ name: 'hosts', kind: 'file' }]);
  expect((await listFirst(files, null, '/etc/hosts')).entries[0]?.path).toBe('/etc/hosts');
});

test('a day ends at local midnight', () => {
  expect(['2026-12-31', '', 'x'].map(endOf)).toEqual([new Date(2027, 0, 1).toISOString(), undefined, undefined]);
});

test.each([
  [null, 'a', '/etc on gold-1'],
  ['tree:/etc', 'a', '/etc on a'],
  ['tree:/etc@b', null, '/etc on b'],
  ['tree:/etc@role/web', 'a', '/etc on role web'],
  ['shared-volume:web/data', 'a', '/etc on role web'],
])('a backup of item %s on node %s is named %s', (thing, node, name) => {
  expect(nameOf({ databaseBackup: null, machine: false, host: 'gold-1', paths: ['/etc'], node, thing })).toBe(name);
});
