import { Modal, Stack, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { call } from '../../api/world';
import { State } from '../Badge';
import { DataTable } from '../DataTable';
import { moment } from '../format';
import { counted } from '../rows';
import type { Tone } from '../tone';
import type { PointInVault } from './timeline';

const tones: Record<string, Tone> = { added: 'ok', removed: 'bad', modified: 'warn' };

/** Lists the files that differ between a restore point and the one before it. */
export function ChangesDialog(props: PointInVault & { previous: string; onClose: () => void }) {
  const { vault, point, previous, onClose } = props;
  // Snapshots never change, so a node is asked once.
  const { data, error, isPending } = useQuery({
    queryKey: ['snapshot-differences', vault, point.id, previous],
    queryFn: ({ signal }) =>
      call('GET /snapshots/{id}/differences', { params: { vault, id: point.id, from: previous }, signal }),
    staleTime: Infinity,
  });
  const totals = counted(data ?? [], ({ kind }) => kind).map(([kind, many]) => `${many} ${kind}`);
  return (
    <Modal opened onClose={onClose} size="xl" title={<Text fw={600}>Changes of {moment(point.time, 'seconds')}</Text>}>
      <Stack gap="sm">
        <Text size="sm">
          Compared with the restore point before it, in vault {vault}
          {totals.length > 0 && `: ${totals.join(', ')}`}.
        </Text>
        <div className="panel">
          <DataTable
            label="Changed files"
            rows={data ?? []}
            error={error}
            pending={isPending}
            rowKey={({ kind, path }) => `${kind} ${path}`}
            empty="No file has changed."
            columns={[
              { title: 'Change', look: 'tight', cell: ({ kind }) => <State of={kind} tone={tones[kind]} plain /> },
              { title: 'Path', look: 'wide', cell: ({ path }) => <bdi className="mono">{path}</bdi> },
            ]}
          />
        </div>
      </Stack>
    </Modal>
  );
}
