import { describe, expect, it } from 'vitest';
import * as draft from './syncDraft';
import { printable } from './syncText';

const saved = `kind: Sync
name: projects # owned by IT
rule: mirror
source: hq
endpoints:
  hq: { role: files, path: /srv/files }
  branch: { node: "010", path: /srv/branch, user: staff }
placement: any
blackout: [ sat 00:00-06:00 ]
`;

describe('a sync draft', () => {
  it('keeps the keys and comments that the form does not show', () => {
    const changed = draft.withValue(saved, ['bandwidth'], '10MiB');

    expect(changed).toBe(`${saved}bandwidth: 10MiB\n`);
    expect(draft.withValue(changed, ['bandwidth'], '')).toBe(saved);
  });

  it('replaces a short form with a map, and removes the map when it is empty', () => {
    const placed = draft.withValue(saved, ['placement', 'preferred'], ['a', 'b']);

    expect(draft.readSync(placed)?.list('placement', 'preferred')).toEqual(['a', 'b']);
    expect(draft.withValue(placed, ['placement', 'preferred'], [])).not.toContain('placement');
    expect(draft.withValue(saved, ['placement', 'required'], [])).toBe(saved);
  });

  it('keeps the source in step with the rule and the endpoints', () => {
    const source = (text: string) => draft.readSync(text)?.text('source');

    expect(source(draft.withEndpointName(saved, 'hq', 'main'))).toBe('main');
    expect(draft.withEndpointName(saved, 'hq', 'branch')).toBe(saved);
    expect(source(draft.withoutEndpoint(saved, 'hq'))).toBe('');
    expect(source(draft.withRule(saved, 'multi-way'))).toBe('');
    expect(source(draft.withRule(draft.withRule(saved, 'multi-way'), 'copy'))).toBe('hq');
  });

  it('gives an endpoint either a node or a role, and keeps text as text', () => {
    const path = '/srv/a, b: {c} # d ';
    const moved = draft.withLocation(draft.withNewEndpoint(saved), 'hq', 'node', 'a');
    const read = draft.readSync(draft.withValue(moved, ['endpoints', 'hq', 'path'], path));

    expect(read?.endpoints).toEqual(['hq', 'branch', 'endpoint-3']);
    expect(['node', 'role', 'path'].map((key) => read?.text('endpoints', 'hq', key))).toEqual(['a', '', path]);
  });

  it('is null for anything but one sync', () => {
    for (const text of ['', 'kind: Job', 'a: [', `${saved}---\n${saved}`]) expect(draft.readSync(text)).toBeNull();
  });
});

it('escapes the characters that reorder a file name', () => {
  expect(printable('a\u202Efdp.exe\n')).toBe('a\\u202efdp.exe\\u000a');
});
