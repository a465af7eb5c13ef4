import { Alert, List, Stack } from '@mantine/core';
import type { RecoveryPlan } from '../../../generated/api';
import { Facts } from '../Facts';
import { withLabels, type LabelOf } from '../fieldLabels';
import { bytes, duration, moment, relative } from '../format';
import { useNow } from '../When';

function Lines({ of, ordered }: { of: string[]; ordered?: boolean }) {
  return (
    <List size="sm" type={ordered ? 'ordered' : 'unordered'} style={{ overflowWrap: 'anywhere' }}>
      {of.map((line) => (
        <List.Item key={line}>{line}</List.Item>
      ))}
    </List>
  );
}

export function PlanView({ plan, node, labelOf }: { plan: RecoveryPlan; node: string; labelOf: LabelOf }) {
  const labeled = (lines: string[]) => lines.map((line) => withLabels(line, labelOf));
  const now = useNow();
  const snapshots = plan.snapshots.map((one) => {
    const listed = one.listedId ?? one.id;
    const first = listed === one.id ? '' : ` (first saved as ${one.id.slice(0, 8)})`;
    return (
      `${one.item}: ${listed.slice(0, 8)}${first} from ${moment(one.time)} (${relative(one.time, now)}), ` +
      `${one.kind}, ${bytes(one.bytes)}, consistency ${one.consistency ?? 'unknown'}`
    );
  });
  const steps = plan.steps.map(({ description, done }) => (done ? `${description} (done)` : description));
  const isBlocked = plan.blockers.length > 0;
  return (
    <Stack gap="sm">
      {isBlocked && (
        <Alert
          color="red"
          variant="outline"
          title="The recovery cannot start"
          styles={{ title: { color: 'var(--bad)' } }}
        >
          <Lines of={labeled(plan.blockers)} />
        </Alert>
      )}
      <Facts
        of={[
          ['Goal', plan.title],
          ['Cluster', plan.cluster],
          ['Runs on', node],
          ['Snapshots', snapshots.length > 0 ? <Lines key="snapshots" of={snapshots} /> : null],
          ['Overwrites', plan.overwrites.length > 0 ? <Lines key="overwrites" of={plan.overwrites} /> : null],
          ['Steps', steps.length > 0 ? <Lines key="steps" of={steps} ordered /> : null],
          ['Estimated time', isBlocked ? null : duration(plan.estimatedSeconds)],
        ]}
      />
      {plan.warnings.length > 0 && (
        <Alert color="yellow" variant="outline" title="Warnings" styles={{ title: { color: 'var(--warn)' } }}>
          <Lines of={labeled(plan.warnings)} />
        </Alert>
      )}
    </Stack>
  );
}
