import { Checkbox, Group, MultiSelect, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { State } from './Badge';
import { DataTable } from './DataTable';
import { some } from './format';
import { Outlooks } from './Outlooks';
import { Panel } from './Panel';
import { ProblemNote } from './ProblemNote';

/** Of more nodes than this the service tells each loss alone, and any two when they are named. */
const few = 16;

/** What would happen if these nodes were lost, and the map of each one and, of few, each two. */
export function WhatIf({ nodes }: { nodes: string[] }) {
  const [down, setDown] = useState<string[]>([]);
  const can = useCan();
  const answer = useGet(down.length > 0 ? '/what-if' : null, { down: down.join(',') });
  const failures = useGet(can('GET /failures') && nodes.length > 1 ? '/failures' : null);
  return (
    <Panel title="Failure analysis">
      <Stack gap="sm">
        {nodes.length > few
          ? <MultiSelect label="If these nodes fail:" data={nodes} value={down} onChange={setDown} searchable clearable clearButtonProps={{ 'aria-label': 'Clear selection' }} maw={500} />
          : (
            <Checkbox.Group value={down} onChange={setDown} label="If these nodes fail:">
              <Group gap="md" mt={6}>{nodes.map(node => <Checkbox key={node} value={node} label={node} size="sm" />)}</Group>
            </Checkbox.Group>
          )}
        <div aria-live="polite">
          <ProblemNote error={down.length > 0 ? answer.error : null} />
          {down.length > 0 && answer.data && (
            <Stack gap={6}>
              <Text size="sm">Store: <State of={answer.data.store} /> {answer.data.votes}</Text>
              <Outlooks of={answer.data.roles} label="Effect on each role" />
            </Stack>
          )}
        </div>
        {failures.data && (
          <div className="panel">
            <DataTable label={nodes.length > few ? 'Single-node failures' : 'One- and two-node failures'} rows={failures.data} rowKey={row => row.down.join(',')} columns={[
              { title: 'Failed nodes', cell: row => row.down.join(' and '), look: 'tight' },
              { title: 'Store', cell: row => <State of={row.store} />, look: 'tight' },
              { title: 'Fails over', cell: row => some(row.moves) || '–' },
              { title: 'Offline', cell: row => some(row.offline) || '–' },
              { title: 'Writes blocked', cell: row => some(row.writesBlocked) || '–', when: failures.data.some(row => row.writesBlocked.length > 0) },
              {
                title: 'Set-up differs on the new owner',
                cell: row => some(row.differing ?? []) || '–',
                when: failures.data.some(row => row.differing?.length),
              },
              { title: 'Needs manual fencing', cell: row => some(row.needsWord) || '–' },
            ]} />
          </div>
        )}
      </Stack>
    </Panel>
  );
}
