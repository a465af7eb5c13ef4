export type { ClusterVolume, VolumeMount } from '../../generated/api';

/** What a change of a shared volume makes out of date. */
export const touches = ['/shared-volumes', '/cluster', '/roles', '/overview', '/machines'];
