export type { ItemDetail, LogPeriod, PointState, TimelineFork, TimelineLane, TimelinePoint } from '../../generated/api';

/** The queries that accepting a gap outdates. */
export const touches = ['/coverage', '/overview', '/alerts'];
