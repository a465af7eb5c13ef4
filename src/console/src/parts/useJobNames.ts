import { useQuery } from '@tanstack/react-query';
import type { JobInfo } from '../api/jobs';
import { api } from '../api/world';

/** Names the jobs of policies by their policy and item. Any other name stays as it is. */
export function useJobNames() {
  const { data } = useQuery({
    queryKey: ['/jobs', {}], // The key of useGet, so that the pages' cache is shared.
    queryFn: () => api.send<JobInfo[]>('GET', '/jobs'),
    staleTime: 30_000,
  });
  const find = (name: string) => data?.find((job) => job.name === name);
  return {
    titleOf: (name: string) => find(name)?.displayName ?? name,
    policyOf: (name: string) => find(name)?.policy,
  };
}
