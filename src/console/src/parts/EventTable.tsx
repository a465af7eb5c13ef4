import { usePaged, type Query } from '../api/hooks';
import type { EventRow } from '../api/management';
import { NodeLink } from './ConsoleLink';
import { DataTable } from './DataTable';
import { When } from './When';
import { useJobNames } from './useJobNames';

const keyOf = (event: EventRow) => String(event.id);

/** What happened, newest first. */
export function EventTable({ query }: { query: Query<'/events'> }) {
  const events = usePaged('/events', keyOf, query, 50);
  const { titleOf } = useJobNames();
  return (
    <DataTable label="Events" rows={events.items} error={events.error} pending={events.pending} more={events.more} loadingMore={events.loadingMore} rowKey={keyOf} empty="No events." columns={[
      { title: 'Time', cell: event => <When at={event.at} absolute="seconds" />, look: 'tight' },
      { title: 'Node', cell: event => <NodeLink name={event.node} />, look: 'tight' },
      { title: 'Kind', cell: event => <span className="mono">{event.kind}</span>, look: 'tight' },
      { title: 'Role or job',
        cell: event => [event.role && titleOf(event.role), event.resource].filter(Boolean).join(' / ') },
      { title: 'Message', look: 'wide', cell: event => <>{event.message}{event.because ? <span style={{ color: 'var(--mantine-color-dimmed)' }}> {event.because}</span> : null}</> },
    ]} />
  );
}
