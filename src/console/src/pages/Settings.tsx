import { Button, Checkbox, Group, NumberInput, Stack, Switch, TagsInput, Text, TextInput } from '@mantine/core';
import { useState, type ReactNode } from 'react';
import { useCan } from '../api/features';
import { useChange, useGet } from '../api/hooks';
import type { Settings as SettingsData } from '../api/management';
import { State } from '../parts/Badge';
import { useDraft } from '../parts/drafts';
import { HistoryStorage } from '../parts/HistoryStorage';
import { ConsoleCertificatePanel } from '../parts/keys/ConsoleCertificatePanel';
import { RecoveryKeyPanel } from '../parts/keys/RecoveryKeyPanel';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { Secrets } from '../parts/Secrets';
import { told } from '../parts/told';

/** What the management service is set to. */
export function Settings() {
  const can = useCan();
  const { data, error } = useGet('/settings');
  return (
    <PageFrame title="Settings">
      {can('GET /history') && <HistoryStorage />}
      {can('GET /recovery-key') && <RecoveryKeyPanel />}
      {can('GET /console-certificate') && <ConsoleCertificatePanel />}
      {data ? <Form key={data.revision} start={data} /> : <ProblemNote error={error} />}
      {can('GET /secrets') && <Secrets />}
      {can('POST /database/test') && <Panel title="History database"><DatabaseTest /></Panel>}
    </PageFrame>
  );
}

const history: [keyof SettingsData['history'], string][] = [
  ['operationsDays', 'Job runs'], ['eventsDays', 'Events'], ['auditDays', 'Audit log'], ['ownersDays', 'Role ownership'], ['alertsDays', 'Closed alerts'], ['chartsDays', 'Daily chart data'],
];

function Form({ start }: { start: SettingsData }) {
  const can = useCan();
  const acts = useGet(can('GET /acts') ? '/acts' : null).data ?? [];
  const [settings, set, clear] = useDraft('settings', start);
  const keep = useChange('PUT /settings', ['/settings', '/acts', '/overview']);
  const readOnly = !can('PUT /settings');
  const second = settings.secondPerson;
  const changed = JSON.stringify(settings) !== JSON.stringify(start);
  const restart = () => { set(start); clear(); };
  const submit = () => keep.mutateAsync({ body: settings }).then(answer => { if (told(answer, 'Settings saved.')) clear(); else restart(); }, () => undefined);
  return (
    <form onSubmit={event => { event.preventDefault(); void submit(); }}>
      <Stack gap="md">
        <Panel title="History retention">
          <Fields>{history.map(([name, label]) => <Days key={name} label={label} value={settings.history[name]} readOnly={readOnly} onChange={value => set({ ...settings, history: { ...settings.history, [name]: value } })} />)}</Fields>
        </Panel>
        <Panel title="Sign-in, console and API">
          <Fields>
            <Days label="Session lifetime" unit="hours" value={settings.sessions.hours} readOnly={readOnly} onChange={hours => set({ ...settings, sessions: { ...settings.sessions, hours } })} />
            <Days label="Maximum token lifetime" value={settings.sessions.longestTokenDays} readOnly={readOnly} onChange={longestTokenDays => set({ ...settings, sessions: { ...settings.sessions, longestTokenDays } })} />
            <Days label="Rate limit per user" unit="requests/s" value={settings.requestsPerSecond} readOnly={readOnly} onChange={requestsPerSecond => set({ ...settings, requestsPerSecond })} />
            <TextInput label="Console URL" description="Optional. Used for links in alerts." placeholder="https://holdfast.example.org:7400" value={settings.consoleAddress ?? ''} readOnly={readOnly} onChange={event => set({ ...settings, consoleAddress: event.currentTarget.value || null })} />
            <TagsInput label="Trusted reverse proxies" description="Optional. IP addresses or networks."
              value={settings.trustedProxies} readOnly={readOnly}
              onChange={trustedProxies => set({ ...settings, trustedProxies })} />
          </Fields>
        </Panel>
        <Panel title="Heartbeat">
          <Fields>
            <TextInput label="Heartbeat URL" description="Optional. Gets a POST while the cluster has quorum and alerts work, so that an outside monitor notices silence." placeholder="https://monitor.example.org/ping/cluster" value={settings.heartbeatUrl ?? ''} readOnly={readOnly} onChange={event => set({ ...settings, heartbeatUrl: event.currentTarget.value || null })} />
            <Days label="Heartbeat interval" unit="seconds" value={settings.heartbeatSeconds} readOnly={readOnly} onChange={heartbeatSeconds => set({ ...settings, heartbeatSeconds })} />
          </Fields>
        </Panel>
        <Panel title="Two-person approval">
          <Stack gap="xs">
            <Text size="sm">The selected actions run only after a second administrator approves them. Turning this off also requires approval.</Text>
            <Switch label="Require approval for all listed actions" checked={second.all} disabled={readOnly} onChange={event => set({ ...settings, secondPerson: { ...second, all: event.currentTarget.checked } })} />
            {acts.map(act => act.always
              ? <Checkbox key={act.name} label={`${act.sentence} (included with any other action)`} checked={second.all || second.acts.length > 0} disabled readOnly />
              : <Checkbox key={act.name} label={act.sentence} checked={second.all || second.acts.includes(act.name)} disabled={readOnly || second.all}
                  onChange={event => set({ ...settings, secondPerson: { ...second, acts: event.currentTarget.checked ? [...second.acts, act.name] : second.acts.filter(name => name !== act.name) } })} />)}
            <Days label="Requests expire after" unit="hours" value={second.expiresHours} readOnly={readOnly} onChange={expiresHours => set({ ...settings, secondPerson: { ...second, expiresHours } })} />
          </Stack>
        </Panel>
        <ProblemNote error={keep.error} />
        {!readOnly && <Group gap="xs"><Button type="submit" disabled={!changed} loading={keep.isPending}>Save</Button>{changed && <Button variant="subtle" color="gray" onClick={restart}>Discard</Button>}</Group>}
      </Stack>
    </form>
  );
}

const Fields = ({ children }: { children: ReactNode }) => <Group gap="md" align="flex-end">{children}</Group>;

function Days({ label, unit = 'days', value, readOnly, onChange }: { label: string; unit?: string; value: number; readOnly: boolean; onChange: (value: number) => void }) {
  return <NumberInput w={220} label={label} suffix={` ${unit}`} min={1} allowDecimal={false} value={value} readOnly={readOnly} onChange={next => onChange(typeof next === 'number' ? next : value)} />;
}

/** Tries a database from where the service runs; what is typed is kept nowhere. */
function DatabaseTest() {
  const [address, setAddress] = useState('');
  const test = useChange('POST /database/test');
  const report = test.data;
  return (
    <form onSubmit={event => { event.preventDefault(); test.mutate({ body: { address: address || null } }); }}>
      <Stack gap="sm" align="flex-start">
        <TextInput w="100%" maw={560} type="password" label="Connection URL" description="postgres://USER:PASSWORD@HOST/DATABASE; leave empty to test the current database. To use an external database, edit the management role." value={address} onChange={event => setAddress(event.currentTarget.value)} autoComplete="off" spellCheck={false} />
        <Button type="submit" variant="default" loading={test.isPending}>Test connection</Button>
        <div role="status">
          <ProblemNote error={test.error} />
          {report && <Text size="sm"><State of={report.works ? 'ok' : 'problem'} text={report.works ? 'Connected' : 'Failed'} /> {report.sentence} {report.hint} {report.version && `${report.version}, ${report.milliseconds} ms.`}</Text>}
        </div>
      </Stack>
    </form>
  );
}
