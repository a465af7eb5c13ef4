import { Button, Group, Select, Stack, Text } from '@mantine/core';
import { useEffect, useState, type ReactNode } from 'react';
import { executed } from '../api/acts';
import { path } from '../api/client';
import { useChange } from '../api/hooks';
import type { RestoreRequest } from '../api/management';
import { ConfirmDialog } from './ConfirmDialog';
import { DataTable } from './DataTable';
import { Facts } from './Facts';
import { bytes, figure, words } from './format';
import { ProblemNote } from './ProblemNote';
import { go } from './router';
import { told } from './told';
import { useCluster } from './useCluster';

interface Props {
  request: Omit<RestoreRequest, 'dryRun'>;
  facts: [string, ReactNode][];
  /** It is written over what is there. */
  overwrites?: boolean;
  done: () => void;
}

/** The last step of a restore: what it would do, and then doing it. */
export function RestoreRehearsal({ request, facts, overwrites, done }: Props) {
  const dry = useChange('POST /restores');
  const real = useChange('POST /restores', ['/operations', '/jobs']);
  const [asking, setAsking] = useState(false);
  const { mutate: startDryRun } = dry;
  const [initial] = useState(request);
  useEffect(() => startDryRun({ body: { ...initial, dryRun: true } }), [startDryRun, initial]);
  const preview = executed(dry.data);
  const overwrite = overwrites === true || (preview?.figures?.overwritten ?? 0) > 0;
  const restore = async () => {
    const answer = await real.mutateAsync({ body: { ...request, overwrite, dryRun: false } });
    done();
    if (!told(answer, 'Restore started.')) return go('/approvals');
    const operation = executed(answer)?.operation;
    go(operation ? path`/operations/${operation}` : '/jobs?tab=runs');
  };
  return (
    <Stack gap="sm">
      <Facts of={facts} />
      <Group gap="xs">
        <Button variant="default" loading={dry.isPending} onClick={() => dry.mutate({ body: { ...request, dryRun: true } })}>Dry run</Button>
        <Button disabled={!preview} loading={real.isPending} onClick={() => (overwrite ? setAsking(true) : void restore().catch(() => undefined))}>Restore</Button>
      </Group>
      <div aria-live="polite">
        <ProblemNote error={dry.error ?? real.error} />
        {preview && (
          <div className="panel">
            {preview.reason && <div className="inside"><Text size="sm">{preview.reason}</Text></div>}
            {preview.figures && <div className="inside"><Facts of={Object.entries(preview.figures).map(([name, value]) => [words(name), figure(name, value)])} /></div>}
            <DataTable label="Planned changes" rows={preview.changes ?? []} rowKey={row => row.path} empty="No changes listed." columns={[
              { title: 'Change', cell: row => row.action, look: 'tight' },
              { title: 'Path', cell: row => <span className="mono">{row.path}</span> },
              { title: 'Size', cell: row => bytes(row.size), look: 'right' },
            ]} />
          </div>
        )}
      </div>
      {asking && <ConfirmDialog title="Overwrite existing files" verb="Restore" typed={request.node} onConfirm={restore} onClose={() => setAsking(false)}><Text size="sm">Files on {request.node} that differ from the snapshot will be overwritten.</Text></ConfirmDialog>}
    </Stack>
  );
}

/** The machine to restore on: one that is up. */
export function RestoreNode({ value, onChange }: { value: string; onChange: (node: string) => void }) {
  const nodes = useCluster().data?.nodes.filter(node => node.kind !== 'witness' && node.state === 'up').map(node => node.name) ?? [];
  return <Select label="Target node" required data={nodes} value={value || null} onChange={node => onChange(node ?? '')} />;
}
