import { expect, test } from 'vitest';
import { followScreen, type ScreenState } from './screenSession';

/** Each connection fires the next list of events. One that stays open ends the session. */
async function run(ready: boolean[], connections: string[][]) {
  const stop = new AbortController();
  const states: ScreenState[] = [];
  let opened = 0;
  const open = () => {
    const events = connections[opened++] ?? [];
    const target = new EventTarget();
    const fire = (name: string) => void target.dispatchEvent(new Event(name));
    queueMicrotask(() => {
      events.forEach(fire);
      if (!events.includes('disconnect')) stop.abort();
    });
    return Object.assign(target, { disconnect: () => fire('disconnect') });
  };
  const isReady = () => Promise.resolve(ready.shift() ?? true);
  await followScreen(
    { open, isReady, wait: () => Promise.resolve(), show: (state) => states.push(state) },
    stop.signal,
  );
  return { states, opened };
}

test('a screen reconnects once its guest has arrived on another node', async () => {
  const { states, opened } = await run([true, false, false], [['connect', 'disconnect'], ['connect']]);

  expect(states).toEqual(['connecting', 'connected', 'waiting', 'waiting', 'waiting', 'connected']);
  expect(opened).toBe(2);
});

test('a screen that is refused again and again gives up, so that it does not fill the audit log', async () => {
  const { states, opened } = await run([], Array<string[]>(9).fill(['disconnect']));

  expect([states.at(-1), opened]).toEqual(['refused', 3]);
});
