import { useGet } from '../api/hooks';

/** The cluster as it is now; the stream keeps it fresh. */
export const useCluster = () => useGet('/cluster', {}, 15_000);
