import { Alert, Button, Group, Stack, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useChange, useGet } from '../api/hooks';
import type { CoverageItem } from '../api/management';
import { Act } from '../parts/Act';
import { State } from '../parts/Badge';
import { ConfirmDialog } from '../parts/ConfirmDialog';
import { Consistency } from '../parts/Consistency';
import { JobLink } from '../parts/ConsoleLink';
import { statusOf } from '../parts/coverage';
import { DataTable } from '../parts/DataTable';
import { moment } from '../parts/format';
import { PageFrame } from '../parts/PageFrame';
import { Link } from '../parts/router';
import { sorted } from '../parts/rows';
import { tell } from '../parts/toasts';
import { When } from '../parts/When';
import { GapRemedy } from '../parts/GapRemedy';

const touches = ['/coverage', '/overview', '/alerts'];
const tones = { gap: 'bad', accepted: 'warn', unconfirmed: 'warn', protected: 'ok' } as const;
const urgency = { gap: 0, unconfirmed: 1, accepted: 2, protected: 3 };
const choices = [
  { name: 'status', label: 'Status', of: statusOf },
  { name: 'kind', label: 'Kind', of: (item: CoverageItem) => item.kind },
];

/** Everything that holds data, with its restore points and gaps. */
export function Coverage() {
  const can = useCan();
  const { data, error, isPending } = useGet('/coverage', {}, 30_000);
  const [accepting, setAccepting] = useState<CoverageItem | null>(null);
  const actions = (item: CoverageItem) => (
    <Group gap={6} justify="flex-end">
      {statusOf(item) === 'gap' && can('POST /coverage/accept') && (
        <Button
          size="compact-xs"
          variant="default"
          aria-label={`Accept the gaps of ${item.id}`}
          onClick={() => setAccepting(item)}
        >
          Accept…
        </Button>
      )}
      {item.gaps.some((gap) => gap.accepted) && (
        <Act
          size="compact-xs"
          needs="POST /coverage/withdraw"
          label={`Withdraw the acceptance for ${item.id}`}
          body={{ item: item.id }}
          touches={touches}
        >
          Withdraw
        </Act>
      )}
    </Group>
  );
  return (
    <PageFrame
      title="Coverage"
      lead="Everything that holds data. An item is protected if one copy is both recent and off its node, and no check or test restore has failed."
    >
      {data?.warnings.map((warning) => (
        <Alert key={warning} color="yellow" variant="outline">
          {warning}
        </Alert>
      ))}
      {data?.notices.map((notice) => (
        <Alert key={notice} color="gray" variant="outline">
          {notice} <Link to="/settings">Recovery key</Link>
        </Alert>
      ))}
      <div className="panel">
        <DataTable<CoverageItem>
          label="Coverage"
          initialRows={30}
          rows={sorted(data?.items ?? [], (item) => urgency[statusOf(item)], false)}
          find={(item) => `${item.displayName ?? ''} ${item.id} ${item.policies.join(' ')}`}
          choices={choices}
          error={error}
          pending={isPending}
          rowKey={(item) => item.id}
          columns={[
            {
              title: 'Status',
              cell: (item) => <State of={statusOf(item)} tone={tones[statusOf(item)]} />,
              look: 'tight',
            },
            { title: 'Item', cell: (item) => <Item of={item} />, look: 'wide' },
            { title: 'Policy', cell: (item) => <Policies of={item} />, look: 'narrow' },
            {
              title: 'Restore point',
              sort: (item) => item.restorePoint,
              cell: (item) =>
                item.restorePoint ? (
                  <>
                    <When at={item.restorePoint} />
                    <Consistency of={item.consistency} />
                  </>
                ) : (
                  'none'
                ),
              look: 'tight',
            },
            {
              title: 'Verified',
              cell: ({ lastVerification: last }) =>
                last ? (
                  <>
                    <When at={last.at} /> {last.state !== 'completed' && <State of={last.state} />}
                  </>
                ) : (
                  'never'
                ),
              look: 'tight',
            },
            { title: 'Copies', cell: (item) => <Copies of={item} />, look: 'tight' },
            { title: '', cell: actions },
          ]}
        />
      </div>
      {accepting && <AcceptDialog item={accepting} onClose={() => setAccepting(null)} />}
    </PageFrame>
  );
}

function Item({ of }: { of: CoverageItem }) {
  return (
    <Stack gap={4}>
      <span title={of.id}>{of.displayName ?? of.id}</span>
      {of.gaps.map((gap) => (
        <div key={gap.kind}>
          <Text size="xs" c="dimmed">
            {gap.reason}
          </Text>
          {gap.accepted ? (
            <Text size="xs">
              Accepted by {gap.accepted.by}, {moment(gap.accepted.at)}: {gap.accepted.reason}
            </Text>
          ) : (
            <GapRemedy item={of} gap={gap} />
          )}
        </div>
      ))}
    </Stack>
  );
}

function Policies({ of }: { of: CoverageItem }) {
  if (of.policies.length > 0)
    return of.policies.map((name) => (
      <div key={name}>
        <Link to={path`/policies/${name}`}>{name}</Link>
      </div>
    ));
  return of.jobs.length > 0
    ? of.jobs.map((name) => (
        <div key={name}>
          Job <JobLink name={name} />
        </div>
      ))
    : '–';
}

function Copies({ of }: { of: CoverageItem }) {
  if (of.copies.length === 0) return '0';
  const stale = of.copies.filter((copy) => copy.stale).length;
  const places = {
    'Off node': of.offNode,
    'Off storage': of.offStorage,
    'Off site': of.offSite,
    Immutable: of.immutable,
  };
  return (
    <div title={of.copies.map((copy) => `${copy.vault}: ${moment(copy.time)}`).join('\n')}>
      {of.copies.length}
      {stale > 0 && ` (${stale} too old)`}
      {Object.entries(places).map(([name, value]) => (
        <Text key={name} size="xs" c="dimmed">
          {name}: {value === null ? 'unknown' : value ? 'yes' : 'no'}
        </Text>
      ))}
    </div>
  );
}

function AcceptDialog({ item, onClose }: { item: CoverageItem; onClose: () => void }) {
  const [reason, setReason] = useState('');
  const change = useChange('POST /coverage/accept', touches);
  const accept = async () => {
    await change.mutateAsync({ body: { item: item.id, reason } });
    tell(`The gaps of ${item.id} are accepted.`);
  };
  return (
    <ConfirmDialog title={`Accept the gaps of ${item.id}`} verb="Accept" onConfirm={accept} onClose={onClose}>
      <Text size="sm">
        {item.gaps.map((gap) => gap.reason).join(' ')} An accepted gap stays listed, but raises no alert.
      </Text>
      <TextInput
        label="Reason"
        required
        maxLength={200}
        value={reason}
        onChange={(event) => setReason(event.currentTarget.value)}
        data-autofocus
      />
    </ConfirmDialog>
  );
}
