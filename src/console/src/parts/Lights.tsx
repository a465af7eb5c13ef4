import type { Overview } from '../api/management';
import { State } from './Badge';
import { historyState } from './history';
import { toneOf } from './tone';

/** The two lights: does the service answer, and is its database there. Words as well as colours. */
export function Lights({ overview, connected }: { overview: Overview | undefined; connected: boolean }) {
  const service = connected ? 'up' : 'away';
  const database = historyState(connected ? overview?.database : undefined);
  const warning = toneOf(database) === 'warn' ? `History ${database.replace('-', ' ')}` : null;
  return (
    <>
      <span title={overview ? `Service on ${overview.service.node}, epoch ${overview.service.epoch}` : undefined}><State of={service} text="Service" /><span className="unseen">{connected ? 'connected' : 'disconnected'}</span></span>
      <span title={warning ?? overview?.database.reason ?? `History: ${database}`}><State of={database} tone={toneOf(database)} text="History" /><span className="unseen">{database}</span></span>
    </>
  );
}
