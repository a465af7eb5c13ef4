import { Button, Group, Stack, Text } from '@mantine/core';
import { lazy, Suspense, useState } from 'react';
import type { VmDisk, VmStatus } from '../../../generated/api';
import type { RoleSummary } from '../../api/cluster';
import { useCan } from '../../api/features';
import { useGet } from '../../api/hooks';
import { State } from '../Badge';
import { DataTable } from '../DataTable';
import { Facts } from '../Facts';
import { bytes } from '../format';
import { Panel } from '../Panel';
import { ProblemNote } from '../ProblemNote';
import { go } from '../router';
import { ResizeDiskDialog } from './ResizeDiskDialog';

const GuestScreen = lazy(() => import('./GuestScreen'));

/** The guest of a virtual-machine role. Its screen connects only on request, because that is audited. */
export function GuestPanel({ role }: { role: RoleSummary }) {
  const can = useCan();
  const [showsScreen, setShowsScreen] = useState(false);
  const { data, error } = useGet(role.owner ? '/roles/{role}/vm' : null, { role: role.name }, 5_000);
  const vm = role.owner && !error && data?.role === role.name ? data : undefined;
  const screenButton = can('GET /roles/{role}/vm/screen') && (
    <Button variant="default" disabled={!showsScreen && !vm?.hasConsole} onClick={() => setShowsScreen(!showsScreen)}>
      {showsScreen ? 'Close screen' : 'Open screen'}
    </Button>
  );
  const recovery = `/disaster-recovery?${new URLSearchParams({ scenario: 'volume', volume: role.name }).toString()}`;
  const actions = (
    <Group gap="xs">
      {screenButton}
      {can('POST /disaster-recovery/start') && (
        <Button variant="default" onClick={() => go(recovery)}>
          Recover from backup…
        </Button>
      )}
    </Group>
  );
  return (
    <Panel title="Virtual machine" actions={actions}>
      <Stack gap="sm">
        {showsScreen && (
          <Suspense fallback={null}>
            <GuestScreen role={role.name} />
          </Suspense>
        )}
        {role.owner ? <ProblemNote error={error} /> : <Text size="sm">The guest is not running.</Text>}
        {vm && <GuestFacts vm={vm} />}
        {vm && <GuestDisks vm={vm} />}
      </Stack>
    </Panel>
  );
}

function GuestFacts({ vm }: { vm: VmStatus }) {
  return (
    <Facts
      of={[
        ['Guest', <State key="state" of={vm.state} />],
        ['Guest agent', <State key="agent" of={vm.guestAgent} />],
        ['Addresses', vm.addresses.map((one) => `${one.address} (${one.interface})`).join(', ') || null],
        [
          'Screen',
          vm.hasConsole
            ? 'Available to administrators'
            : 'An earlier release started this guest. Move it once to get a screen.',
        ],
      ]}
    />
  );
}

function GuestDisks({ vm }: { vm: VmStatus }) {
  const can = useCan();
  const [resizing, setResizing] = useState<VmDisk | null>(null);
  const resizeButton = (disk: VmDisk) => (
    <Button size="compact-xs" variant="default" aria-label={`Resize ${disk.path}`} onClick={() => setResizing(disk)}>
      Resize…
    </Button>
  );
  return (
    <>
      <DataTable
        label="Disks"
        rows={vm.disks}
        rowKey={(disk) => disk.path}
        columns={[
          { title: 'Disk', cell: (disk) => disk.path },
          { title: 'Format', cell: (disk) => disk.format, look: 'tight' },
          { title: 'Size', cell: (disk) => bytes(disk.sizeBytes), look: 'right' },
          { title: '', when: can('POST /roles/{role}/vm/resize'), cell: resizeButton, look: 'tight' },
        ]}
      />
      {resizing && <ResizeDiskDialog role={vm.role} disk={resizing} onClose={() => setResizing(null)} />}
    </>
  );
}
