import { expect, test } from 'vitest';
import { things } from '../../../dev/fixtures';
import { coverage, itemDetail } from '../../../dev/items';
import { itemRows, verdictOf } from './itemRows';
import { itemOfSubject } from './links';
import { axisOf, pointBeforeChange } from './timeline';

test('the list has each item once, with the verdicts of its policies, and the most urgent first', () => {
  const rows = itemRows(coverage(things.slice(0, 2)).items, things);

  expect(rows.map((row) => [row.id, verdictOf(row), row.objectives.length])).toEqual([
    ['directory:/srv/data@c', 'gap', 1],
    ['database:orders', 'unknown', 1],
    ['directory:/home@b', 'protected', 1],
  ]);
});

test.each([
  ['coverage:directory:/srv/data@a/suspect-change', 'directory:/srv/data@a'],
  ['thing:tree:/srv@role/web/daily', 'tree:/srv@role/web'],
  ['coverage:more', undefined],
  ['job:nightly', undefined],
])('the alert about %s names item %s', (subject, id) => {
  expect(itemOfSubject(subject)).toBe(id);
});

test('only a sound copy is offered as the point before a suspect change', () => {
  const { lanes } = itemDetail('directory:/home@b', things);
  const damaged = lanes.map((lane) => ({
    ...lane,
    points: lane.points.map((point) => (lane.vault === 'main' ? { ...point, state: 'damaged' as const } : point)),
  }));

  expect(pointBeforeChange(lanes)?.vault).toBe('main');
  expect(pointBeforeChange(damaged)?.vault).toBe('offsite');
});

test('a period is cut to the axis, and left out if it is outside', () => {
  const at = (seconds: number) => new Date(seconds * 1000).toISOString();
  const axis = axisOf([], 120_000);

  expect(axis.span(at(0), at(90))).toEqual({ left: '0%', width: '50%' });
  expect(axis.span(at(0), at(30))).toBeNull();
});
