import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import routeTable from './Pages.tsx?raw';
import { allowedSections, ownsPath, sections } from './sections';

const routes = [...routeTable.matchAll(/^ {2}\['(\/[^']*)'/gm)].map(([, route]) => route!);

test('the navigation has at most eight entries', () => {
  expect(sections.length).toBeLessThanOrEqual(8);
});

test.each(routes)('%s belongs to exactly one tab', (route) => {
  expect(sections.flatMap(({ pages }) => pages).filter((page) => ownsPath(page, route))).toHaveLength(1);
});

test.each(sections.flatMap(({ pages }) => pages))('the guide of $to exists', ({ guide }) => {
  expect(existsSync(`../../docs/guides/${guide}.md`)).toBe(true);
});

test('an entry has only the pages that the user may open, and is hidden without any', () => {
  const allowed = allowedSections((route) => route === 'GET /audit');

  expect(allowed.at(-1)?.pages.map(({ to }) => to)).toEqual(['/audit']);
  expect(allowed.map(({ title }) => title)).not.toContain('Restore');
});
