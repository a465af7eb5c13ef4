import { expect, test } from 'vitest';
import { insideFields, insideParameters, readInside } from './insideOptions';

test('options apply only inside an image', () => {
  const inside = readInside(new URLSearchParams('with=1a2b'));

  expect([insideParameters(inside), insideFields(inside)]).toEqual([{}, {}]);
});

test('a restore has the options of its listing', () => {
  const inside = readInside(new URLSearchParams('inside=true&with=1a2b, 3c4d&luksKeyFile=/etc/key'));

  expect(insideParameters(inside)).toMatchObject({ inside: true, with: '1a2b, 3c4d', luksKeyFile: '/etc/key' });
  expect(insideFields(inside)).toEqual({
    inside: true,
    insideOptions: { with: ['1a2b', '3c4d'], luksKeyFiles: ['/etc/key'] },
  });
  expect(insideFields(readInside(new URLSearchParams('inside=true')))).toEqual({ inside: true });
});
