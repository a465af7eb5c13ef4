import { Button, Group, Text } from '@mantine/core';
import { useState } from 'react';
import { path } from '../../api/client';
import { useCan } from '../../api/features';
import type { TimelineLane } from '../../api/items';
import { touches } from '../../api/jobs';
import { Act } from '../Act';
import { State } from '../Badge';
import { DataTable } from '../DataTable';
import { moment } from '../format';
import { go, Link, setQuery, usePlace } from '../router';
import { When } from '../When';
import { ChangesDialog } from './ChangesDialog';
import { LastVerification } from './ItemCells';
import { pointLink } from './links';
import { TestPoint } from './TestPoint';
import { pointsOf, pointTones, type PointInVault } from './timeline';

/** An item's restore points with what can be done from each; only the one that is selected in the timeline, if any. */
export function PointTable({ lanes }: { lanes: TimelineLane[] }) {
  const id = usePlace().query.get('point');
  const all = pointsOf(lanes);
  const selected = all.filter(({ point }) => point.id === id);
  return (
    <>
      <DataTable<PointInVault>
        label="Restore points"
        rows={selected.length > 0 ? selected : all}
        initialRows={10}
        rowKey={({ vault, point }) => `${vault} ${point.id}`}
        empty="No restore points."
        columns={[
          { title: 'Time', look: 'tight', cell: ({ point }) => <When at={point.time} absolute="seconds" /> },
          { title: 'Vault', cell: ({ vault }) => vault },
          {
            title: 'State',
            look: 'wide',
            cell: ({ point: { state, reason, precedesSuspectChange } }) => (
              <>
                <State of={state} tone={pointTones[state]} />
                <Text size="xs" c="dimmed">
                  {reason} {precedesSuspectChange && 'It is the last point before the suspect change.'}
                </Text>
              </>
            ),
          },
          { title: 'Consistency', look: 'tight', cell: ({ point }) => point.consistency ?? '–' },
          { title: 'Verified', look: 'tight', cell: ({ point }) => <LastVerification of={point.verification} /> },
          { title: '', cell: (row) => row.point.state !== 'missing' && <PointActions {...row} /> },
        ]}
      />
      {selected.length > 0 && (
        <Group justify="center" p="xs">
          <Button variant="default" onClick={() => setQuery({ point: null })}>
            Show all points
          </Button>
        </Group>
      )}
    </>
  );
}

function PointActions({ vault, point }: PointInVault) {
  const can = useCan();
  const [isComparing, setComparing] = useState(false);
  const { previous, verificationJob: job } = point;
  const name = `${moment(point.time, 'seconds')} in ${vault}`;
  return (
    <Group gap={6} justify="flex-end" wrap="nowrap">
      {previous && can('GET /snapshots/{id}/differences') && (
        <Button
          size="compact-xs"
          variant="default"
          aria-label={`Changes of ${name}`}
          onClick={() => setComparing(true)}
        >
          Changes
        </Button>
      )}
      {!job && <TestPoint vault={vault} point={point} name={name} />}
      {job && (
        <Act
          size="compact-xs"
          needs="POST /jobs/{job}/run"
          params={{ job }}
          label={`Test ${name}`}
          touches={touches}
          done="Requested a test restore."
          then={() => go(path`/jobs/${job}`)}
        >
          Test
        </Act>
      )}
      {can('POST /restores') && (
        <Link className="button-link" to={pointLink(vault, point)} aria-label={`Restore ${name}`}>
          Restore
        </Link>
      )}
      {isComparing && previous && <ChangesDialog {...{ vault, point, previous }} onClose={() => setComparing(false)} />}
    </Group>
  );
}
