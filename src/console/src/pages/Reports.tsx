import { Alert, Button, SegmentedControl, SimpleGrid, Skeleton, Text } from '@mantine/core';
import { base } from '../api/client';
import { useGet } from '../api/hooks';
import type { SummaryReport } from '../api/reports';
import { target } from '../api/routes';
import { ChartPanel } from '../parts/ChartPanel';
import { PageFrame } from '../parts/PageFrame';
import { ProblemNote } from '../parts/ProblemNote';
import { ReportSchedules } from '../parts/reports/ReportSchedules';
import { CapacityTable, GapTable, RunTable, VerificationTable } from '../parts/reports/ReportTables';
import { setQuery, usePlace } from '../parts/router';
import { When } from '../parts/When';

const periods = [
  { value: 'daily', label: 'Last 24 hours' },
  { value: 'weekly', label: 'Last 7 days' },
];

export function Reports() {
  const period = usePlace().query.get('period') === 'weekly' ? 'weekly' : 'daily';
  const { data: report, error } = useGet('/report', { period }, 60_000);
  return (
    <PageFrame
      title="Reports"
      actions={
        <>
          <SegmentedControl
            size="xs"
            aria-label="Period"
            data={periods}
            value={period}
            onChange={(value) => setQuery({ period: value })}
          />
          <Button component="a" variant="default" href={base + target('GET /report/csv', { period }).url} download>
            Download CSV
          </Button>
        </>
      }
    >
      <ProblemNote error={error} />
      {report ? <Summary report={report} /> : !error && <Skeleton height={44} />}
      {report && <CapacityTable vaults={report.vaults} />}
      <SimpleGrid cols={{ base: 1, lg: 2 }} spacing="md">
        <ChartPanel kind="vaultSize" title="Vault growth, 30 days" days={30} />
        <ChartPanel kind="duration" title="Backup duration, 30 days" days={30} />
      </SimpleGrid>
      {report && (
        <>
          <RunTable of="jobs" runs={report.jobs} />
          {report.fleet?.length !== 0 && <RunTable of="fleet" runs={report.fleet} />}
          <GapTable gaps={report.gaps} />
          <VerificationTable items={report.verification} />
        </>
      )}
      <ReportSchedules />
    </PageFrame>
  );
}

function Summary({ report }: { report: SummaryReport }) {
  return (
    <div>
      <Text fw={600}>{report.headline}</Text>
      <Text size="sm" c="dimmed">
        <When at={report.from} absolute /> to <When at={report.to} absolute />
      </Text>
      {report.warnings.length > 0 && (
        <Alert color="yellow" variant="outline" mt="sm" p="sm" role="status">
          {report.warnings.map((warning) => (
            <Text key={warning} size="sm" style={{ overflowWrap: 'anywhere' }}>
              {warning}
            </Text>
          ))}
        </Alert>
      )}
    </div>
  );
}
