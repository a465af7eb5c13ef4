import { Button, Group, Stack, Text } from '@mantine/core';
import RFB from '@novnc/novnc';
import { useEffect, useRef, useState } from 'react';
import { base } from '../../api/client';
import { target } from '../../api/routes';
import { session } from '../../api/session';
import { call } from '../../api/world';
import { followScreen, type ScreenState } from './screenSession';

const notes: Record<ScreenState, string> = {
  connecting: 'Connecting…',
  connected: 'Connected. Click the screen to type.',
  waiting: 'Waiting for the guest. The screen reconnects by itself.',
  refused: 'The connection was refused. A reverse proxy must pass WebSockets on. Close the screen to try again.',
};

/** The screen, keyboard and pointer of a role's guest. */
export default function GuestScreen({ role }: { role: string }) {
  const frame = useRef<HTMLDivElement>(null);
  const current = useRef<RFB>(null);
  const [state, setState] = useState<ScreenState>('connecting');
  useEffect(() => {
    const element = frame.current;
    if (!element) return;
    const stop = new AbortController();
    const open = () => {
      const url = location.origin.replace(/^http/, 'ws') + base + target('GET /roles/{role}/vm/screen', { role }).url;
      const rfb = new RFB(element, url, { wsProtocols: ['binary', `csrf.${session.get().person?.csrf ?? ''}`] });
      rfb.scaleViewport = true;
      rfb.background = 'black';
      return (current.current = rfb);
    };
    const isReady = () =>
      call('GET /roles/{role}/vm', { params: { role }, patienceMs: 0 }).then(
        (vm) => vm.hasConsole && vm.state !== 'migrating',
        () => false,
      );
    const wait = (milliseconds: number) => new Promise<void>((resolve) => setTimeout(resolve, milliseconds));
    void followScreen({ open, isReady, wait, show: setState }, stop.signal);
    return () => stop.abort();
  }, [role]);
  return (
    <Stack gap="xs">
      <div ref={frame} className="guest-screen" role="application" aria-label="Screen of the virtual machine" />
      <Group justify="space-between">
        <Text size="sm" role="status">
          {notes[state]}
        </Text>
        <Group gap="xs">
          <Button variant="default" disabled={state !== 'connected'} onClick={() => current.current?.sendCtrlAltDel()}>
            Ctrl+Alt+Del
          </Button>
          <Button variant="default" onClick={() => void frame.current?.requestFullscreen()}>
            Full screen
          </Button>
        </Group>
      </Group>
    </Stack>
  );
}
