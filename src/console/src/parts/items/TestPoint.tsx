import { Button, Select, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { executed } from '../../api/acts';
import { path } from '../../api/client';
import { useCan } from '../../api/features';
import { useChange } from '../../api/hooks';
import { touches } from '../../api/jobs';
import { ConfirmDialog } from '../ConfirmDialog';
import { go } from '../router';
import { told } from '../told';
import { useCluster } from '../useCluster';
import type { PointInVault } from './timeline';

type Props = PointInVault & { name: string };

/** Starts a test restore of a point that no verification job would select. */
export function TestPoint(props: Props) {
  const can = useCan();
  const [isAsking, setAsking] = useState(false);
  if (!can('POST /vaults/{name}/verify')) return null;
  return (
    <>
      <Button size="compact-xs" variant="default" aria-label={`Test ${props.name}`} onClick={() => setAsking(true)}>
        Test
      </Button>
      {isAsking && <TestDialog {...props} onClose={() => setAsking(false)} />}
    </>
  );
}

function TestDialog({ vault, point, name, onClose }: Props & { onClose: () => void }) {
  const [scratch, setScratch] = useState('/var/tmp');
  const [node, setNode] = useState<string | null>(null);
  const members = useCluster().data?.nodes.filter(({ kind }) => kind === 'member') ?? [];
  const verify = useChange('POST /vaults/{name}/verify', touches);
  const start = async () => {
    const answer = await verify.mutateAsync({ params: { name: vault }, body: { snapshot: point.id, scratch, node } });
    told(answer, 'Started a test restore.');
    const job = executed(answer)?.job;
    if (job) go(path`/jobs/${job}`);
  };
  return (
    <ConfirmDialog title={`Test ${name}`} verb="Start test" disabled={!scratch} onConfirm={start} onClose={onClose}>
      <Text size="sm">
        The point is restored to a temporary directory, verified there and deleted again. Your data is not changed.
      </Text>
      <TextInput
        label="Scratch directory"
        description="It needs room for the whole restore point."
        value={scratch}
        onChange={(event) => setScratch(event.currentTarget.value)}
        spellCheck={false}
      />
      {members.length > 1 && (
        <Select
          label="Node"
          placeholder="The vault’s node"
          data={members.map((member) => member.name)}
          value={node}
          onChange={setNode}
        />
      )}
    </ConfirmDialog>
  );
}
