import { Button, Modal, Text } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../../api/features';
import type { FleetRun } from '../../api/fleet';
import { useGet } from '../../api/hooks';
import { State } from '../Badge';
import { DataTable } from '../DataTable';
import { bytes, duration, moment } from '../format';
import { ProblemNote } from '../ProblemNote';
import { When } from '../When';

const secondsOf = (run: FleetRun) => (run.ended ? (Date.parse(run.ended) - Date.parse(run.started)) / 1000 : null);
const progressOf = (run: FleetRun) =>
  run.state === 'running' && run.bytesTotal
    ? `${bytes(run.bytesDone)} of ${bytes(run.bytesTotal)}`
    : bytes(run.bytesDone);

export function RunTable({ machine, runs }: { machine: string; runs: FleetRun[] }) {
  const hasLogs = useCan()('GET /fleet/machines/{name}/runs/{run}/log');
  const [shown, setShown] = useState<FleetRun | null>(null);
  return (
    <>
      <DataTable<FleetRun>
        label="Runs"
        rows={runs}
        rowKey={(run) => run.id}
        empty="No runs yet."
        columns={[
          { title: 'Started', cell: (run) => <When at={run.started} absolute />, look: 'tight' },
          { title: 'Job', cell: (run) => run.job, look: 'tight' },
          { title: 'Result', cell: (run) => <State of={run.state} />, look: 'tight' },
          { title: 'Duration', cell: (run) => duration(secondsOf(run)), look: 'right' },
          { title: 'Data', cell: progressOf, look: 'right' },
          { title: 'Details', cell: (run) => <bdi>{run.reason}</bdi>, look: 'wide' },
          {
            title: '',
            when: hasLogs,
            cell: (run) =>
              run.ended && (
                <Button size="compact-xs" variant="default" onClick={() => setShown(run)}>
                  Log
                </Button>
              ),
          },
        ]}
      />
      {shown && <LogDialog machine={machine} run={shown} onClose={() => setShown(null)} />}
    </>
  );
}

function LogDialog({ machine, run, onClose }: { machine: string; run: FleetRun; onClose: () => void }) {
  const { data, error } = useGet('/fleet/machines/{name}/runs/{run}/log', { name: machine, run: run.id });
  return (
    <Modal
      opened
      size="xl"
      onClose={onClose}
      title={
        <Text fw={600}>
          Log of {run.job}, {moment(run.started)}
        </Text>
      }
    >
      <ProblemNote error={error} />
      {data && <pre className="diff panel">{data.text || 'The machine reported no output.'}</pre>}
    </Modal>
  );
}
