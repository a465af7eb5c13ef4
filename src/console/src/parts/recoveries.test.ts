import { describe, expect, it, vi } from 'vitest';
import type { Recovery } from '../api/management';
import { inputOf, KeyQueue, type KeyInput } from './keyboard';
import { emptyRecoveryDraft, lossOf, startRequest } from './recoveries';

const press = (key: string, held = {}) =>
  inputOf({ key, ctrlKey: false, altKey: false, shiftKey: false, metaKey: false, ...held });

describe('the keyboard of a virtual machine', () => {
  it('types characters and names other keys', () => {
    expect(press('A', { shiftKey: true })).toEqual({ text: 'A' });
    expect(press('@', { ctrlKey: true, altKey: true })).toEqual({ text: '@' });
    expect(press('c', { ctrlKey: true })).toEqual({ keys: ['ctrl-c'] });
    expect(press('F2', { altKey: true })).toEqual({ keys: ['alt-f2'] });
    expect(press('Enter')).toEqual({ keys: ['ret'] });
  });

  it('leaves modifiers and Shift+Tab to the browser', () => {
    expect(press('Shift', { shiftKey: true })).toBeNull();
    expect(press('Tab', { shiftKey: true })).toBeNull();
  });

  it('combines waiting input without changing its order', async () => {
    const sent: KeyInput[] = [];
    const queue = new KeyQueue(async (input) => sent.push(input), vi.fn());
    for (const input of [{ text: 'l' }, { text: 's' }, { keys: ['ret'] }, { text: 'w' }]) queue.add(input);
    await vi.waitFor(() => expect(sent).toHaveLength(3));
    expect(sent).toEqual([
      { text: 'l', keys: [] },
      { text: 's', keys: ['ret'] },
      { text: 'w', keys: [] },
    ]);
  });

  it('drops waiting input after a failure', async () => {
    const [send, failed] = [vi.fn().mockRejectedValue(new Error('stopped')), vi.fn()];
    const queue = new KeyQueue(send, failed);
    queue.add({ text: '#' });
    queue.add({ text: 'reboot', keys: ['ret'] });
    await vi.waitFor(() => expect(failed).toHaveBeenCalled());
    queue.add({ text: 'x' });
    expect(send.mock.calls).toEqual([[{ text: '#', keys: [] }], [{ text: 'x', keys: [] }]]);
  });
});

describe('the text of a discard', () => {
  it('names the disks whose data is kept', () => {
    const disks = [{ number: 0, path: '/srv/lun0.img', hasOverlay: false }];
    const recovery = { kind: 'iscsi', mayHaveChanges: false, status: { disks } } as Recovery;
    expect(lossOf(recovery)).toBe('The data in /srv/lun0.img is kept, but its clients lose access.');
    expect(lossOf({ ...recovery, mayHaveChanges: true })).toMatch(/permanently deleted.*lun0.img is kept/);
  });
});

describe('the request that starts a recovery', () => {
  const source = { vault: 'main', snapshot: 'ab12' };

  it('restores one directory of a snapshot', () => {
    const request = startRequest('instantRestore', source, {
      ...emptyRecoveryDraft,
      directory: '/srv',
      target: '/new',
    });
    expect(request).toMatchObject({ snapshot: 'ab12:/srv', target: '/new' });
  });

  it('sends no CHAP user when authentication is off', () => {
    const request = startRequest('iscsi', source, {
      ...emptyRecoveryDraft,
      chapUser: 'u',
      noAuth: true,
      initiators: 'a, b',
    });
    expect(request.iscsi).toEqual({ noAuth: true, allowInitiators: ['a', 'b'] });
  });
});
