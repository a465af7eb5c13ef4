export type { DiskActivity, DiskLocation, ReplicatedDisk, ReplicatedDiskCopy } from '../../generated/api';

/** What a change of a replicated disk makes out of date. */
export const touches = ['/disks', '/cluster', '/roles', '/overview'];

export const diskTones = { healthy: 'ok', degraded: 'warn', unavailable: 'bad' } as const;
