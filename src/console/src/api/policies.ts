export type { ExpiringSnapshot, RetentionReport, UnmanagedHistory } from '../../generated/api';

/** The queries that a change of a policy outdates. */
export const touches = [
  '/policies',
  '/policy-status',
  '/jobs',
  '/things',
  '/schedulers',
  '/overview',
  '/unmanaged-snapshots',
];
