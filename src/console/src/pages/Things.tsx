import { Text } from '@mantine/core';
import { usePaged } from '../api/hooks';
import type { Thing } from '../api/management';
import { State } from '../parts/Badge';
import { NodeLink } from '../parts/ConsoleLink';
import { DataTable } from '../parts/DataTable';
import { Filters, useFilters } from '../parts/Filters';
import { duration } from '../parts/format';
import { PageFrame } from '../parts/PageFrame';
import { Link } from '../parts/router';
import { When } from '../parts/When';
import { termFor } from '../parts/terms';

const filters = [{ name: 'state', label: 'State', choices: ['met', 'broken', 'unknown'] }, { name: 'policy', label: 'Policy' }];

/** Is the recovery point met, now, for each protected thing. */
export function Things() {
  const query = useFilters(filters);
  const things = usePaged('/things', row => `${row.kind} ${row.name} ${row.node} ${row.policy}`, query);
  return (
    <PageFrame title="Protected items" lead="The age of each item’s newest backup compared with its RPO, and the recovery time estimated from measured restores and failovers.">
      <Filters of={filters} />
      <div className="panel">
        <DataTable<Thing> label="Protected items" rows={things.items} error={things.error} pending={things.pending} more={things.more} loadingMore={things.loadingMore} rowKey={row => `${row.kind} ${row.name} ${row.node} ${row.policy}`} empty="No protected items. Create a policy to add some." columns={[
          { title: 'State', cell: row => <State of={row.state} />, look: 'tight' },
          { title: 'Item', look: 'wide', cell: row => (
            <>
              {row.name}<Text size="xs" c="dimmed">{termFor(row.kind)}{row.policy && <>, policy <Link to={`/policies/${encodeURIComponent(row.policy)}`}>{row.policy}</Link></>}</Text>
              <Text size="xs" c="dimmed">{row.sentence} {row.hint}</Text>
            </>
          ) },
          { title: 'Node', cell: row => <NodeLink name={row.node} />, look: 'tight' },
          { title: 'RPO', cell: row => duration(row.rpoSeconds), look: 'right' },
          { title: 'Backup age', cell: row => duration(row.ageSeconds), look: 'right' },
          { title: 'Max. age (30 d)', cell: row => duration(row.worst30dSeconds), look: 'right' },
          { title: 'Age if node fails', cell: row => duration(row.predictedSeconds), look: 'right' },
          { title: 'Recovery time', cell: row => duration(row.rtoSeconds), look: 'right' },
          { title: 'Last verified', cell: row => <When at={row.lastProof} />, look: 'tight' },
        ]} />
      </div>
    </PageFrame>
  );
}
