import { SegmentedControl, SimpleGrid } from '@mantine/core';
import { useCan } from '../api/features';
import { ChartPanel } from '../parts/ChartPanel';
import { PageFrame } from '../parts/PageFrame';
import { setQuery, usePlace } from '../parts/router';

const kinds = [
  { kind: 'vaultSize', title: 'Vault growth' },
  { kind: 'duration', title: 'Backup duration' },
  { kind: 'throughput', title: 'Throughput' },
  { kind: 'deduplication', title: 'Deduplication' },
  { kind: 'outages', title: 'Outages', worst: true },
  { kind: 'rpo', title: 'Age of the newest recovery point', worst: true },
];
const spans: Record<string, number> = { '24 h': 1, '7 d': 7, '30 d': 30, '1 y': 365 };

/** How it went over time. */
export function Charts() {
  const can = useCan();
  const span = usePlace().query.get('span') ?? '7 d';
  return (
    <PageFrame title="Charts" actions={<SegmentedControl size="xs" aria-label="Time range" data={Object.keys(spans)} value={span} onChange={value => setQuery({ span: value })} />}>
      <SimpleGrid cols={{ base: 1, lg: 2 }} spacing="md">
        {can('GET /charts/{chart}') && kinds.map(chart => <ChartPanel key={chart.kind} {...chart} days={spans[span] ?? 7} />)}
      </SimpleGrid>
    </PageFrame>
  );
}
