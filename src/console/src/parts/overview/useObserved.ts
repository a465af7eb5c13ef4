import type { UseQueryResult } from '@tanstack/react-query';
import { useCell } from '../../api/cell';
import { useGet } from '../../api/hooks';
import { connection } from '../../api/live';
import { useCluster } from '../useCluster';
import { useNow } from '../When';

const pollMs = 10_000;
/** A request that hangs is no error, so the age of the last response counts too. */
const maxAgeMs = 45_000;

/** Reads what the overview judges, and withholds whatever may no longer be true. */
export function useObserved() {
  const overview = useGet('/overview', {}, pollMs);
  const cluster = useCluster();
  const databases = useGet('/replicated-databases', {}, pollMs);
  const syncs = useGet('/syncs', {}, pollMs);
  const isLost = useCell(connection).state === 'lost';
  const now = useNow();
  const current = <T>({ data, error, dataUpdatedAt }: UseQueryResult<T>) =>
    isLost || error || now - dataUpdatedAt > maxAgeMs ? undefined : data;
  const all = [overview, cluster, databases, syncs];
  return {
    overview: current(overview),
    cluster: current(cluster),
    databases: current(databases)?.databases,
    syncs: current(syncs)?.syncs,
    error: all.find(({ error }) => error)?.error,
    loading: !isLost && all.some((query) => !query.isFetchedAfterMount && now - query.dataUpdatedAt > maxAgeMs),
  };
}
