import {
  Button,
  Divider,
  Fieldset,
  Grid,
  Group,
  MultiSelect,
  NumberInput,
  Select,
  SimpleGrid,
  Stack,
  Switch,
  TagsInput,
  Text,
  TextInput,
} from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../api/features';
import { useGet, useList } from '../api/hooks';
import type { Policy, PolicyProblem, PolicyThing } from '../api/management';
import { FleetItemFields } from '../parts/fleet/FleetItemFields';
import { FolderInput } from '../parts/FolderInput';
import { ScheduleInput } from '../parts/ScheduleInput';
import { useCluster } from '../parts/useCluster';
import { optionsInWords, withDefaultName, withDefaults } from './policyDefaults';
import { changed, problemOfField, withBoot, withoutThing, withThing } from './policyDraft';
import { PolicyCopyFields } from './PolicyCopyFields';
import { PolicyExclusionFields } from './PolicyExclusionFields';
import { PolicyHookFields } from './PolicyHookFields';
import { DatabaseServerFields, PolicyItemName } from './PolicyItemName';
import { hasFiles, takesNode, takesRole, withKind } from './policyKinds';
import { PolicyRetentionFields } from './PolicyRetentionFields';

interface Props {
  policy: Policy;
  onChange: (policy: Policy) => void;
  problems: PolicyProblem[];
  fixedName: boolean;
  /** The first policy has a suggested name, and protects a directory unless the user asks for more options. */
  isFirst: boolean;
  readOnly: boolean;
}

const kinds = [
  { value: 'tree', label: 'Directory' },
  { value: 'volume', label: 'Volume' },
  { value: 'shared-volume', label: 'Shared volume' },
  { value: 'image', label: 'Disk image' },
  { value: 'database', label: 'Database' },
  { value: 'node', label: 'Entire node' },
  { value: 'machine', label: 'Machine (bootable)' },
  { value: 'cluster', label: 'Cluster' },
];

/** The usual parts of a policy; what it does not show stays as it is. */
export function PolicyForm({ policy, onChange, problems, fixedName, isFirst, readOnly }: Props) {
  const can = useCan();
  const places = useList(can('GET /vaults') ? '/vaults' : null).items;
  const vaults = places.map((vault) => vault.name);
  const channels = useList(can('GET /channels') ? '/channels' : null).items.map((channel) => channel.name);
  const change = (next: Policy) => {
    if (fixedName || policy.fleet?.length) onChange(next);
    else onChange(withDefaults(policy, isFirst ? withDefaultName(policy, next) : next, places));
  };
  const set = (path: string, value: unknown) => change(changed(policy, path.split('.'), value));
  const [expanded, setExpanded] = useState(fixedName);
  const isMinimal = isFirst && !expanded;
  const wrong = (field: string) => problemOfField(problems, field);
  const text = (
    label: string,
    path: string,
    value: string | null | undefined,
    more: { placeholder?: string; description?: string; required?: boolean } = {},
  ) => (
    <TextInput
      label={label}
      value={value ?? ''}
      onChange={(event) => set(path, event.currentTarget.value)}
      error={wrong(path)}
      spellCheck={false}
      {...more}
    />
  );
  const hours = (label: string, path: 'rpoSeconds' | 'rtoSeconds', description: string) => (
    <NumberInput
      label={label}
      description={description}
      min={0}
      decimalScale={2}
      value={policy[path] ? policy[path] / 3600 : ''}
      onChange={(value) => set(path, value === '' ? null : Math.round(Number(value) * 3600))}
      error={wrong(path)}
    />
  );
  const { schedule, verification } = policy;
  const when = (
    label: string,
    path: string,
    value: string | null | undefined,
    more: { placeholder?: string; required?: boolean },
  ) => (
    <ScheduleInput
      label={label}
      value={value ?? ''}
      zone={schedule.zone}
      onChange={(next) => set(path, next)}
      error={wrong(path)}
      {...more}
    />
  );
  const members =
    useCluster()
      .data?.nodes.filter((node) => node.kind !== 'witness')
      .map((node) => node.name) ?? [];
  const account = useGet(can('GET /inventory') ? '/inventory' : null).data?.account;
  const hasFleetServer = useCluster().data?.roles.some((role) =>
    role.resources.some((resource) => resource.type === 'fleet-server'),
  );
  const vaultHelp = {
    required: !policy.fleet?.length || !!policy.things?.length,
    description: policy.fleet?.length ? 'Fleet machines have their own vaults, which are copied to these.' : undefined,
  };
  const defaultUser = account === undefined || account === 'root' ? 'nobody' : account;
  const user = policy.user || defaultUser;
  const nameField = (
    <TextInput
      label="Name"
      required
      maw={480}
      value={policy.name}
      readOnly={fixedName}
      maxLength={24}
      onChange={(event) => set('name', event.currentTarget.value)}
      error={wrong('name')}
      spellCheck={false}
    />
  );
  const options = (
    <>
      <Fieldset legend="General">
        <SimpleGrid cols={{ base: 1, sm: 2 }} style={{ alignItems: 'end' }}>
          {isFirst && nameField}
          {text('Description', 'description', policy.description)}
          {text('Time zone', 'schedule.zone', schedule.zone, { placeholder: 'UTC' })}
          <TagsInput
            label="Backup window"
            splitChars={[';']}
            placeholder="22:00-06:00"
            value={listOf(schedule.window)}
            onChange={(value) => set('schedule.window', value.length > 0 ? value : null)}
            error={wrong('schedule.window')}
          />
          <Select
            label="Missed runs"
            data={[
              { value: 'run-once', label: 'Run as soon as possible' },
              { value: 'skip', label: 'Skip' },
            ]}
            value={schedule.missed ?? 'run-once'}
            onChange={(value) => set('schedule.missed', value === 'run-once' ? null : value)}
            error={wrong('schedule.missed')}
          />
          {text('Bandwidth limit', 'schedule.bandwidth', schedule.bandwidth, {
            placeholder: '10MiB',
            description: 'Per second.',
          })}
          {text('Run as user', 'user', policy.user, {
            placeholder: defaultUser,
            description: 'Needs read access to all items and write access to the vaults.',
          })}
          <MultiSelect
            label="Allowed nodes"
            description="For jobs that are not bound to the node of an item."
            placeholder={listOf(schedule.required).length > 0 ? undefined : 'any'}
            searchable
            data={members}
            value={listOf(schedule.required)}
            onChange={(value) => set('schedule.required', value.length > 0 ? value : null)}
            error={wrong('schedule.required')}
          />
        </SimpleGrid>
      </Fieldset>
      <PolicyRetentionFields policy={policy} problemOf={wrong} onChange={set} />
      {!policy.fleet?.length && (
        <PolicyCopyFields policy={policy} vaults={vaults} problemOf={wrong} onChange={(next) => set('copies', next)} />
      )}
      <PolicyHookFields policy={policy} problemOf={wrong} onChange={set} />
      <Fieldset legend="Objectives and verification">
        <SimpleGrid cols={{ base: 1, sm: 2 }}>
          {hours('RPO (hours)', 'rpoSeconds', 'Raises an alert when the newest snapshot is older than this.')}
          {hours('RTO (hours)', 'rtoSeconds', 'Compared with measured restore and failover times.')}
          {when('Vault check schedule', 'verification.checkWhen', verification?.checkWhen, { placeholder: 'daily' })}
          {text('Data read by each check', 'verification.checkRead', verification?.checkRead, {
            placeholder: '10%, 50G or none',
            description: 'By default, all data is read once in 30 days, except on S3 and through rclone.',
          })}
          {when('Restore verification schedule', 'verification.proofWhen', verification?.proofWhen, {
            placeholder: '0 8 * * 0',
          })}
          <FolderInput
            label="Scratch directory for verification"
            placeholder="/srv/scratch"
            node={listOf(schedule.required)[0]}
            user={user}
            value={verification?.scratch ?? ''}
            onChange={(value) => set('verification.scratch', value)}
            error={wrong('verification.scratch')}
          />
          {channels.length > 0 && (
            <MultiSelect
              label="Alert channels"
              description="Leave empty to use the channels of the alert rules."
              data={channels}
              value={policy.alertChannels ?? []}
              onChange={(value) => set('alertChannels', value)}
            />
          )}
        </SimpleGrid>
        {(verification?.boot || policy.things?.some((thing) => thing.kind === 'image' || thing.kind === 'machine')) && (
          <Switch
            mt="md"
            label="Boot disk images"
            description="After its test restore, each image is started in an isolated VM, and a screenshot is kept."
            checked={verification?.boot ?? false}
            onChange={(event) => onChange(withBoot(policy, event.currentTarget.checked))}
            error={problems.find((problem) => problem.field === 'verification.boot')?.message}
          />
        )}
        {verification?.boot && (
          <SimpleGrid mt="md" cols={{ base: 1, sm: 2 }}>
            {text('Expected text on the serial port', 'verification.bootExpect', verification.bootExpect, {
              description: 'If empty, the guest must shut down when the power button is pressed.',
            })}
            {text('Boot timeout', 'verification.bootTimeout', verification.bootTimeout, {
              placeholder: '10m',
              description: 'Allow more time on nodes without KVM.',
            })}
            {text('VM memory', 'verification.bootMemory', verification.bootMemory, { placeholder: '2G' })}
            <Select
              label="VM firmware"
              data={['auto', 'bios', 'uefi']}
              value={verification.bootFirmware ?? 'auto'}
              onChange={(value) => set('verification.bootFirmware', value === 'auto' ? null : value)}
            />
            <Select
              label="VM disk controller"
              data={['sata', 'virtio', 'scsi', 'nvme']}
              value={verification.bootDiskBus ?? 'sata'}
              onChange={(value) => set('verification.bootDiskBus', value === 'sata' ? null : value)}
            />
          </SimpleGrid>
        )}
        <Switch
          mt="md"
          label="Suspend all jobs of this policy"
          checked={policy.suspended ?? false}
          onChange={(event) => set('suspended', event.currentTarget.checked || null)}
        />
      </Fieldset>
    </>
  );
  return (
    <Stack
      gap="md"
      component="fieldset"
      style={{ border: 0, padding: 0, margin: 0, minWidth: 0 }}
      {...(readOnly ? { disabled: true } : {})}
    >
      {!isFirst && nameField}
      <Fieldset legend="What to back up">
        <Stack gap="sm">
          {(policy.things ?? []).map((thing, i) => (
            <ThingFields
              key={i}
              expanded={expanded}
              isMinimal={isMinimal}
              at={i}
              thing={thing}
              user={user}
              problem={thing.name ? wrong(`things[${i}]`) : undefined}
              onChange={(next) => change(withThing(policy, i, next))}
              onRemove={() => change(withoutThing(policy, i))}
            />
          ))}
          <Group>
            <Button
              variant="default"
              onClick={() => onChange({ ...policy, things: [...(policy.things ?? []), { kind: 'tree', name: '' }] })}
            >
              Add item
            </Button>
            {isMinimal && (
              <Text size="xs" c="dimmed">
                For a database, a volume or a whole machine, select More options.
              </Text>
            )}
          </Group>
        </Stack>
      </Fieldset>
      {((hasFleetServer && expanded) || !!policy.fleet?.length) && (
        <FleetItemFields
          items={policy.fleet ?? []}
          problemOf={wrong}
          onChange={(items) => set('fleet', items.length > 0 ? items : null)}
        />
      )}
      <Fieldset legend="Where to, and how often">
        <SimpleGrid cols={{ base: 1, sm: 2 }} style={{ alignItems: 'end' }}>
          {vaults.length > 0 ? (
            <MultiSelect
              label="Vaults"
              {...vaultHelp}
              data={vaults}
              value={policy.vaults ?? []}
              onChange={(value) => set('vaults', value)}
              error={wrong('vaults')}
            />
          ) : (
            <TagsInput
              label="Vaults"
              {...vaultHelp}
              value={policy.vaults ?? []}
              onChange={(value) => set('vaults', value)}
              error={wrong('vaults')}
            />
          )}
          {when('Schedule', 'schedule.when', schedule.when, { required: true })}
        </SimpleGrid>
      </Fieldset>
      {!fixedName && (
        <Group gap="sm">
          <Button variant="default" aria-expanded={expanded} onClick={() => setExpanded(!expanded)}>
            {expanded ? 'Fewer options' : 'More options'}
          </Button>
          {!expanded && (
            <Text size="sm" c="dimmed" flex="1 1 260px">
              {optionsInWords(policy)}
            </Text>
          )}
        </Group>
      )}
      {expanded && options}
    </Stack>
  );
}

const listOf = (value: string | string[] | null | undefined) =>
  value === null || value === undefined || value === '' ? [] : typeof value === 'string' ? [value] : value;

interface ThingProps {
  at: number;
  expanded: boolean;
  isMinimal: boolean;
  thing: PolicyThing;
  user: string;
  problem: string | undefined;
  onChange: (thing: PolicyThing) => void;
  onRemove: () => void;
}

function ThingFields({ at, expanded, isMinimal, thing, user, problem, onChange, onRemove }: ThingProps) {
  const cluster = useCluster().data;
  const nodes = cluster?.nodes.map((node) => node.name) ?? [];
  const roles = cluster?.roles.map((role) => role.name) ?? [];
  const members = cluster?.nodes.filter((node) => node.kind !== 'witness').map((node) => node.name) ?? [];
  const where = thing.with ? `role ${thing.with}` : (thing.node ?? null);
  const choose = (value: string | null) => {
    const rest = { ...thing, node: undefined, with: undefined };
    onChange(
      value === null ? rest : value.startsWith('role ') ? { ...rest, with: value.slice(5) } : { ...rest, node: value },
    );
  };
  const label = kinds.find((kind) => kind.value === thing.kind)?.label ?? thing.kind;
  return (
    <Stack gap={4} role="group" aria-label={`Item ${at + 1}`}>
      {at > 0 && <Divider mb="xs" />}
      <Grid align="flex-end">
        {(!isMinimal || thing.kind !== 'tree') && (
          <Grid.Col span={{ base: 12, sm: 2.5 }}>
            <Select
              label="Kind"
              data={kinds}
              value={thing.kind}
              onChange={(kind) =>
                kind && kind !== thing.kind && onChange(withKind(thing, kind as PolicyThing['kind'], members))
              }
            />
          </Grid.Col>
        )}
        <Grid.Col span={{ base: 12, sm: 5 }}>
          <PolicyItemName thing={thing} user={user} label={label} error={problem} onChange={onChange} />
        </Grid.Col>
        {(takesNode(thing.kind) || where !== null) && (
          <Grid.Col span={{ base: 12, sm: 3 }}>
            <Select
              label="Node or role"
              data={[
                ...nodes,
                ...(takesRole(thing.kind) ? roles.map((role) => `role ${role}`) : []),
                ...(where && !nodes.includes(where) && !roles.some((role) => `role ${role}` === where) ? [where] : []),
              ]}
              value={where}
              onChange={choose}
              clearable
              allowDeselect
              placeholder="any"
              clearButtonProps={{ 'aria-label': 'Any node' }}
            />
          </Grid.Col>
        )}
        <Grid.Col span={{ base: 12, sm: 'content' }}>
          <Button variant="default" onClick={onRemove} aria-label={`Remove item ${at + 1}`}>
            Remove
          </Button>
        </Grid.Col>
      </Grid>
      {thing.kind === 'database' && <DatabaseServerFields thing={thing} user={user} onChange={onChange} />}
      {expanded && hasFiles(thing.kind) && <PolicyExclusionFields thing={thing} onChange={onChange} />}
      {((expanded && hasFiles(thing.kind)) || thing.allowEmpty) && (
        <Switch
          label="Allow empty"
          description="Otherwise a backup fails when this item suddenly has no data."
          checked={thing.allowEmpty ?? false}
          onChange={(event) => onChange({ ...thing, allowEmpty: event.currentTarget.checked })}
        />
      )}
    </Stack>
  );
}
