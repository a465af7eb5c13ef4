import { Button, Code, Text } from '@mantine/core';
import { useState } from 'react';
import { executed } from '../../api/acts';
import { path } from '../../api/client';
import { useCan } from '../../api/features';
import { useChange } from '../../api/hooks';
import type { CoverageItem } from '../../api/management';
import { Act } from '../Act';
import { ConfirmDialog } from '../ConfirmDialog';
import { AcceptChange } from '../retention/AcceptChange';
import { AcceptFleetChange } from '../retention/AcceptFleetChange';
import { AcceptLoss } from '../retention/AcceptLoss';
import { go, Link } from '../router';
import { tell } from '../toasts';
import { told } from '../told';

const touches = ['/coverage', '/overview', '/policies', '/jobs'];
const retryLabels: Partial<Record<string, string>> = {
  'check-failed': 'Check again',
  'verification-failed': 'Verify again',
};

/** The next step that closes a coverage gap. */
export function GapRemedy({ item, gap }: { item: CoverageItem; gap: CoverageItem['gaps'][number] }) {
  if (item.kind === 'fleet-machine' && gap.kind === 'suspect-change') return <AcceptFleetChange name={item.name} />;
  if (item.kind === 'fleet-machine')
    return <Link to={item.name === '*' ? '/fleet' : path`/fleet/${item.name}`}>Show in Fleet</Link>;
  if (gap.needsRoot) return <Text size="xs">A machine backup needs root. Accept the gap, or run as root.</Text>;
  if (gap.suspect) return <AcceptChange item={item.id} snapshot={gap.suspect} />;
  if (gap.kind === 'suspect-change' || gap.kind === 'data-dropped') return <Code>{gap.command}</Code>;
  if (gap.kind === 'point-missing' && gap.missingIn) return <AcceptLoss vault={gap.missingIn} />;
  if (gap.vault) return <Protect item={item.id} vault={gap.vault} />;
  const { job } = gap;
  if (job && gap.isLogJob) return <Link to={path`/jobs/${job}`}>Show the failed log job</Link>;
  const retry = retryLabels[gap.kind];
  if (retry && !job) return <Code>{gap.command}</Code>;
  if (!job) return <Link to="/vaults">Add a vault outside the nodes</Link>;
  return (
    <Act
      size="compact-xs"
      needs="POST /jobs/{job}/run"
      params={{ job }}
      touches={touches}
      then={() => go(path`/jobs/${job}`)}
      done={`Requested a run of job ${job}.`}
    >
      {retry ?? 'Back up now'}
    </Act>
  );
}

function Protect({ item, vault }: { item: string; vault: string }) {
  const can = useCan();
  const [asking, setAsking] = useState(false);
  const change = useChange('POST /coverage/protect', touches);
  if (!can('POST /coverage/protect')) return null;
  const protect = async () => {
    const answer = await change.mutateAsync({ body: { item, vault } });
    told(answer, 'Created the policy.');
    for (const warning of executed(answer)?.warnings ?? []) tell(warning, 'warn');
  };
  return (
    <>
      <Button size="compact-xs" variant="default" aria-label={`Protect ${item}`} onClick={() => setAsking(true)}>
        Protect…
      </Button>
      {asking && (
        <ConfirmDialog
          title={`Protect ${item}`}
          verb="Create policy"
          onConfirm={protect}
          onClose={() => setAsking(false)}
        >
          <Text size="sm">
            A new policy backs it up to vault {vault} every 24 hours, checks the vault daily, and keeps snapshots for 30
            days, with an undo period of 7 days. If such a policy already backs it up to another vault, that policy gets
            a copy in {vault} instead. The gap stays open until the first backup or copy completes.
          </Text>
        </ConfirmDialog>
      )}
    </>
  );
}
