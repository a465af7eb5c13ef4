import type { Thing } from '../api/management';

type Verdict = Pick<Thing, 'state' | 'overdue' | 'unreachableVaults'>;

const urgency = { broken: 0, overdue: 1, unknown: 2, met: 3 };

/** The server's verdict as one word. Without an RPO, the state of an overdue item is only "unknown". */
export const stateOf = ({ state, overdue }: Verdict) => (overdue && state !== 'broken' ? 'overdue' : state);

export const urgencyOf = (item: Verdict) => (item.unreachableVaults ? -1 : urgency[stateOf(item)]);
