import { useQuery } from '@tanstack/react-query';
import { useCan } from '../../api/features';
import { useGet, usePaged } from '../../api/hooks';
import { call } from '../../api/world';
import { usePlace } from '../router';
import { restoreLink, snapshotLink } from './links';
import { listingQuery } from './listing';
import { nameOf, pointOf } from './points';
import { Redirect } from './Redirect';
import { RestoreForm } from './RestoreForm';
import { Step } from './Step';
import { pageSize, PointLabel, Timeline, useTimelineEnd } from './Timeline';

/** A snapshot's content never changes, so a node is asked once. */
function useKind(vault: string, id: string) {
  return useQuery({
    queryKey: ['snapshot-kind', vault, id],
    queryFn: () => call('GET /snapshots/{id}/kind', { params: { vault, id } }),
    enabled: useCan()('GET /snapshots/{id}/kind'),
    staleTime: Infinity,
  });
}

/** Reads the first directory while the kind is still unknown, because each request has to open the vault. */
function useEarlyListing(store: string, snapshot: string, paths: string[] | undefined) {
  useQuery({
    ...listingQuery({ kind: 'files', store, snapshot, paths: paths ?? [] }, null, usePlace().query),
    enabled: useCan()('GET /snapshots/{id}/files') && paths !== undefined,
  });
}

/** Files, images and machines. A snapshot that is not in the catalog has no timeline, but can still be restored. */
export function SnapshotFlow({ vault, source, snapshot }: { vault: string; source: string; snapshot: string | null }) {
  const id = snapshot ?? source;
  // The catalog learns which volumes a new snapshot holds only at the vault's next listing.
  const found = useGet('/snapshots', { vault, id, limit: 1 }, 10_000);
  const to = useTimelineEnd();
  const points = usePaged(snapshot ? null : '/snapshots', (one) => one.id, { vault, source, to }, pageSize);
  const row = [...(found.data?.items ?? []), ...points.items].find((one) => one.id.startsWith(id));
  // The source's kind is read while the user looks at the timeline, and stands in until this snapshot's is known.
  const [ofSource, exact] = [useKind(vault, source), useKind(vault, id)];
  const content = exact.error ? undefined : (exact.data ?? ofSource.data);
  useEarlyListing(vault, id, snapshot && !content && !row?.databaseBackup ? row?.paths : undefined);
  const isLookedUp = row !== undefined || (found.isFetched && !found.isPlaceholderData);
  if (row?.databaseBackup) return <Redirect to={snapshotLink(row)} />;
  if (content?.kind === 'database' && isLookedUp) return <Redirect to={restoreLink({ vault, kind: 'database' })} />;
  return (
    <>
      <Step title="What" chosen={row ? nameOf(row) : `Backup in vault ${vault}`} change="/restore" />
      {!snapshot && (
        <Step title="When" current>
          <Timeline {...points} points={points.items.map(pointOf)} address={{ vault, source }} />
        </Step>
      )}
      {snapshot && (
        <>
          <Step
            title="When"
            chosen={row ? <PointLabel point={pointOf(row)} withDay /> : `Snapshot ${id.slice(0, 8)}`}
            change={row && restoreLink({ vault, source: row.id })}
          />
          <RestoreForm
            error={exact.error}
            backup={
              content && isLookedUp
                ? {
                    kind: content.machine ? 'machine' : content.kind,
                    store: vault,
                    snapshot,
                    paths: row?.paths ?? [],
                    node: row?.node,
                    volumes: row?.volumes?.filter((volume) => /^[^/]+\/[^/]+$/.test(volume)),
                  }
                : undefined
            }
          />
        </>
      )}
    </>
  );
}
