import { Button, Stack, Text } from '@mantine/core';
import { useEffect, useMemo, useState, type KeyboardEvent } from 'react';
import { base } from '../api/client';
import { sentenceOf } from '../api/problem';
import { target } from '../api/routes';
import { call } from '../api/world';
import { inputOf, KeyQueue, type KeyInput } from './keyboard';
import { Panel } from './Panel';
import { tell } from './toasts';

const frameMs = 500;

/** The screen and keyboard of a virtual machine. The next frame is requested after the previous one has arrived. */
export function VmScreen({ recovery }: { recovery: string }) {
  const [frame, setFrame] = useState(() => Date.now());
  const [last, setLast] = useState<{ frame: number; failed: boolean } | null>(null);
  useEffect(() => {
    if (last?.frame !== frame) return;
    const timer = setInterval(() => document.hidden || setFrame(frame + 1), frameMs);
    return () => clearInterval(timer);
  }, [frame, last]);
  const keyboard = useMemo(() => {
    // Without retries: keys that arrive late would go to whatever is on the screen by then.
    const send = (body: KeyInput) =>
      call('POST /recoveries/{recovery}/keys', { params: { recovery }, body, patienceMs: 0 });
    return new KeyQueue(send, (error) => tell(sentenceOf(error), 'bad'));
  }, [recovery]);
  const press = (event: KeyboardEvent) => {
    const input = inputOf(event);
    if (!input) return;
    event.preventDefault();
    keyboard.add(input);
  };
  const url = base + target('GET /recoveries/{recovery}/screen', { recovery }).url;
  return (
    <Panel
      title="Screen"
      actions={
        <Button variant="default" size="xs" onClick={() => keyboard.add({ keys: ['ctrl-alt-delete'] })}>
          Ctrl+Alt+Del
        </Button>
      }
    >
      <Stack gap="xs" align="start">
        <div
          className="vm-screen"
          role="application"
          aria-label="Keyboard of the virtual machine"
          tabIndex={0}
          onKeyDown={press}
        >
          <img
            src={`${url}?frame=${frame}`}
            alt="Screen of the virtual machine"
            onLoad={() => setLast({ frame, failed: false })}
            onError={() => setLast({ frame, failed: true })}
          />
        </div>
        <Text size="xs" c="dimmed">
          {last?.failed
            ? 'The screen is unavailable. Retrying.'
            : 'Click the screen to type on a US keyboard. Shift+Tab leaves it.'}
        </Text>
      </Stack>
    </Panel>
  );
}
