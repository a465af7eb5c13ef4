import { Button, Text } from '@mantine/core';
import { useState } from 'react';
import type { RoleSummary } from '../api/cluster';
import { useCan } from '../api/features';
import { useChange } from '../api/hooks';
import { sentenceOf } from '../api/problem';
import { ConfirmDialog } from './ConfirmDialog';
import { rehearsalText } from './rehearsalText';
import { tell } from './toasts';

/** How long the owner may hold the disks still. */
const longest = 5;

/** Starts the role for real on its standby, in isolation, and says how long it took; on its disks only when that is wanted, because whoever writes there waits meanwhile. */
export function Rehearse({ role }: { role: RoleSummary }) {
  const can = useCan();
  const rehearse = useChange('POST /roles/{role}/rehearse', ['/events']);
  const [asking, setAsking] = useState(false);
  if (!can('POST /roles/{role}/rehearse')) return null;
  const run = (freeze?: string) => rehearse.mutateAsync({ params: { role: role.name, freeze } }).then(
    answer => tell(rehearsalText(answer), answer.passed ? 'ok' : 'bad'),
    (error: unknown) => tell(sentenceOf(error), 'bad'));
  return (
    <>
      <Button variant="default" loading={rehearse.isPending} onClick={() => void run()}>Rehearse<Text span className="unseen"> on its standby</Text></Button>
      {role.owner && role.resources.some(resource => resource.type === 'disk') && <Button variant="default" disabled={rehearse.isPending} onClick={() => setAsking(true)}>Include disks…</Button>}
      {asking && (
        <ConfirmDialog title={`Rehearse ${role.name} with its disks`} verb="Rehearse" onClose={() => setAsking(false)} onConfirm={() => run(`${longest}s`)}>
          <Text size="sm">{role.owner} freezes the disks while {role.name} is test-started on a standby node. Writes block for about the failover time, and at most {longest} s.</Text>
        </ConfirmDialog>
      )}
    </>
  );
}
