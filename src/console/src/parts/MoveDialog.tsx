import { Button, Group, Modal, Radio, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import type { RoleSummary } from '../api/cluster';
import { useChange, useGet } from '../api/hooks';
import { Problem } from '../api/problem';
import { milliseconds } from './format';
import { ProblemNote } from './ProblemNote';
import { tell } from './toasts';
import { useCan } from '../api/features';
import { LossEffects } from './RoleActions';

/** Moves a role: where it can go, how long it takes, and what happens on the way. */
export function MoveDialog({ role, onClose }: { role: RoleSummary; onClose: () => void }) {
  const can = useCan();
  const standby = useGet(can('GET /roles/{role}/standby') ? '/roles/{role}/standby' : null, { role: role.name });
  const explain = useGet('/roles/{role}/explain', { role: role.name });
  const [to, setTo] = useState('');
  const move = useChange('POST /roles/{role}/move', ['/cluster', '/roles', '/overview', '/nodes']);
  const others = (explain.data?.candidates ?? []).filter(candidate => candidate.node !== role.owner);
  const reach = (node: string) => standby.data?.find(item => item.node === node);
  // The first of the ranking, which a move goes to; who would win after a loss may be another, because then other roles move too.
  const best = others.find(candidate => candidate.eligible)?.node;
  const chosen = to || best;
  const expected = chosen === undefined ? undefined : reach(chosen)?.expectedTakeoverMs;
  const nobody = explain.data !== undefined && best === undefined;
  const isVirtualMachine = role.resources.some(resource => resource.type === 'virtual-machine');
  const isBusy = move.error instanceof Problem && move.error.code === 'role.disk-in-use';
  const submit = async () => {
    try {
      const params = { role: role.name, endProcesses: isBusy || undefined };
      const answer = await move.mutateAsync({ params, body: { to: to || null } });
      tell(answer.message);
      onClose();
    } catch {
      // Shown below.
    }
  };
  return (
    <Modal opened onClose={onClose} size="lg" title={<Text fw={600}>Move {role.name} from {role.owner}</Text>}>
      <Stack gap="sm">
        <ProblemNote error={explain.error ?? standby.error} />
        {nobody && <Text size="sm">No other node is eligible.</Text>}
        <Radio.Group label="Target node" value={to} onChange={setTo}>
          <Stack gap={8} mt={6}>
            {!nobody && <Radio value="" label="Best available node" description={best && `Currently ${best}.`} />}
            {others.map(candidate => (
              <Radio key={candidate.node} value={candidate.node} disabled={!candidate.eligible} label={candidate.node}
                description={[candidate.reason, reach(candidate.node)?.expectedTakeoverMs ? `estimated failover time ${milliseconds(reach(candidate.node)?.expectedTakeoverMs)}` : null].filter(Boolean).join('; ')} />
            ))}
          </Stack>
        </Radio.Group>
        {!nobody && (
          <div className="panel"><div className="inside">
            <Text size="sm" fw={600}>Impact</Text>
            {isVirtualMachine ? <Text size="sm">The virtual machine migrates live to {chosen ?? 'the next node'} and pauses briefly. If the migration fails, it stays on {role.owner}. With <code>migration: restart</code>, it shuts down and boots there instead.</Text> : <Text size="sm">{role.resources.length === 0 ? 'The role' : role.resources.map(resource => resource.name).reverse().join(', ')} {role.resources.length > 1 ? 'stop' : 'stops'} on {role.owner}, then {role.resources.length > 1 ? 'they start' : 'it starts'} on {chosen ?? 'the next node'}. The service is unavailable during the move{expected ? `, for less than the estimated failover time of ${milliseconds(expected)}` : ''}.</Text>}
          </div></div>
        )}
        {!nobody && role.owner && <LossEffects node={role.owner} role={role.name} />}
        <ProblemNote error={move.error} />
        <Group justify="flex-end" gap="xs">
          <Button variant="default" onClick={onClose}>Cancel</Button>
          <Button disabled={nobody || !explain.data} loading={move.isPending} onClick={() => void submit()}>
            {isBusy ? 'End the processes and move' : 'Move'}
          </Button>
        </Group>
      </Stack>
    </Modal>
  );
}
