import type { FleetSnapshot } from '../../api/fleet';
import { useGet } from '../../api/hooks';
import { some, words } from '../format';
import { restoreLink } from './links';
import type { RestorePoint } from './points';
import { RestoreForm } from './RestoreForm';
import { Step } from './Step';
import { PointLabel, Timeline } from './Timeline';

// The time of arrival, because the machine's own clock is not trusted.
const pointOf = ({ id, arrived, paths, state, suspect }: FleetSnapshot): RestorePoint => ({
  id,
  taken: arrived,
  consistency: 'unknown',
  detail: some(paths, 1),
  warnings: [...(suspect ? ['Suspect'] : []), ...(state === 'completed' ? [] : [words(state ?? 'unreported')])],
});

export function FleetFlow({ machine, snapshot }: { machine: string; snapshot: string | null }) {
  const detail = useGet('/fleet/machines/{name}', { name: machine });
  const { data, error, isPending } = useGet('/fleet/machines/{name}/snapshots', { name: machine });
  const chosen = snapshot ? data?.snapshots.find(({ id }) => id.startsWith(snapshot)) : undefined;
  return (
    <>
      <Step title="What" chosen={`Fleet machine ${machine}`} change="/restore" />
      {!snapshot && (
        <Step title="When" current>
          <Timeline
            points={data?.snapshots.map(pointOf) ?? []}
            address={{ machine }}
            pending={isPending}
            error={error}
          />
        </Step>
      )}
      {snapshot && (
        <>
          <Step
            title="When"
            chosen={chosen && <PointLabel point={pointOf(chosen)} withDay />}
            change={restoreLink({ machine })}
          />
          <RestoreForm
            error={
              error ??
              detail.error ??
              (data && !chosen ? `${machine} has no such restore point. Choose another.` : null)
            }
            backup={
              chosen &&
              detail.data && {
                kind: 'fleet',
                store: machine,
                snapshot: chosen.id,
                paths: chosen.paths,
                isWindows: detail.data.machine.os === 'windows',
              }
            }
          />
        </>
      )}
    </>
  );
}
