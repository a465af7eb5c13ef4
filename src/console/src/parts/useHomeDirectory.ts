import { useGet } from '../api/hooks';

/** The home directory of a trial node that runs without root, and so cannot write to /srv. Null for other nodes. */
export const useHomeDirectory = (): string | null => useGet('/agent').data?.homeDirectory ?? null;
