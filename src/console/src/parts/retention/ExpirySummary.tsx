import { Alert, Text } from '@mantine/core';
import type { RetentionReport } from '../../api/policies';
import { describeExpiry, isLoss } from './retentionText';

/** How many restore points expire in each vault, and the oldest that stays. */
export function ExpirySummary({ reports }: { reports: RetentionReport[] | null | undefined }) {
  return reports?.map((report) => {
    const { title, details } = describeExpiry(report);
    return (
      <Alert key={report.vault} role="note" color={isLoss(report) ? 'red' : 'gray'} variant="outline" p="sm">
        <Text fw={650} c={isLoss(report) ? 'var(--bad)' : undefined}>
          {title}
        </Text>
        <Text size="sm">{details.join(' ')}</Text>
      </Alert>
    );
  });
}
