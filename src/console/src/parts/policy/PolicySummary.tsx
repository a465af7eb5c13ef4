import { Group } from '@mantine/core';
import { path } from '../../api/client';
import type { Policy } from '../../api/management';
import { DialogButton } from '../DialogButton';
import { Facts } from '../Facts';
import { duration } from '../format';
import { Panel } from '../Panel';
import { undoPeriodOf } from '../retention/defaultRetention';
import { Link } from '../router';
import { scheduleInWords } from '../schedule';
import { AddCopyDialog } from './AddCopyDialog';

function vaultLinks(names: string[] = []) {
  if (names.length === 0) return null;
  return (
    <Group gap="sm">
      {names.map((name) => (
        <Link key={name} to={path`/vaults/${name}`}>
          {name}
        </Link>
      ))}
    </Group>
  );
}

/** The main settings of a policy. */
export function PolicySummary({ policy }: { policy: Policy }) {
  const { schedule, retention } = policy;
  const rules = Object.entries(retention?.keep ?? {}).map(([rule, amount]) => `${rule} ${amount}`);
  const ownPeriods = (policy.copies ?? [])
    .filter((copy) => copy.retention)
    .map((copy) => `${undoPeriodOf(copy.retention) ?? 'none'} in ${copy.vault}`);
  const addCopy = !policy.fleet?.length && (
    <DialogButton needs="PUT /policies/{name}" dialog={(onClose) => <AddCopyDialog {...{ policy, onClose }} />}>
      Add a copy…
    </DialogButton>
  );
  return (
    <Panel title="Settings" actions={addCopy}>
      <Facts
        of={[
          ['Schedule', scheduleInWords(schedule.when, schedule.zone)],
          ['Vaults', vaultLinks(policy.vaults)],
          ['Copies', vaultLinks(policy.copies?.map(({ vault }) => vault))],
          ['Retention', rules.length > 0 ? `Keep ${rules.join(', ')}` : 'Keep all backups'],
          ['Undo period', [undoPeriodOf(retention) ?? 'None', ...ownPeriods].join('; ')],
          ['RPO', duration(policy.rpoSeconds)],
        ]}
      />
    </Panel>
  );
}
