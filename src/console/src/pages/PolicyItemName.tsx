import { Autocomplete, Select, SimpleGrid, TextInput } from '@mantine/core';
import { useCan } from '../api/features';
import { useGet, useList } from '../api/hooks';
import type { PolicyThing } from '../api/management';
import { BinaryLogFields } from '../parts/database/BinaryLogFields';
import { defaultEngine, engineChoices, engineOf } from '../parts/database/engines';
import { FolderInput, useMachine } from '../parts/FolderInput';
import { useCluster } from '../parts/useCluster';

interface Props {
  thing: PolicyThing;
  /** The account that the policy's jobs run as. */
  user: string | null | undefined;
  onChange: (thing: PolicyThing) => void;
}

/** The path or name of a protected item, with what the cluster has discovered as choices. */
export function PolicyItemName({
  thing,
  user,
  label,
  error,
  onChange,
}: Props & { label: string; error: string | undefined }) {
  const can = useCan();
  const nodes = useCluster().data?.nodes.map(({ name }) => name) ?? [];
  const items = useGet(can('GET /inventory') ? '/inventory' : null).data?.items ?? [];
  const rename = (name: string) => onChange({ ...thing, name });
  if (thing.kind === 'tree') {
    return (
      <FolderInput
        label="Path"
        placeholder="/srv/data"
        node={thing.node}
        role={thing.with}
        user={user}
        value={thing.name}
        onChange={rename}
        error={error}
      />
    );
  }
  if (thing.kind === 'image') {
    return (
      <TextInput
        label="Path"
        value={thing.name}
        onChange={(event) => rename(event.currentTarget.value)}
        error={error}
        spellCheck={false}
      />
    );
  }
  const found = items.filter(
    (item) => item.kind === thing.kind && (!thing.node || !item.node || item.node === thing.node),
  );
  const names =
    thing.kind === 'node' || thing.kind === 'machine' ? nodes : [...new Set(found.map((item) => item.name))];
  return (
    <Autocomplete
      label={`${label} name`}
      placeholder={names.length > 0 ? `${names.length} found` : undefined}
      data={names}
      limit={200}
      value={thing.name}
      onChange={rename}
      error={error}
      spellCheck={false}
    />
  );
}

/** How to reach a database that is not a replicated role. */
export function DatabaseServerFields({ thing, user, onChange }: Props) {
  const can = useCan();
  const machine = useMachine(thing.node, thing.with);
  const running = useList(
    machine && can('GET /machines/{name}/database-servers') ? '/machines/{name}/database-servers' : null,
    { name: machine ?? '' },
  ).items;
  const { server } = thing;
  const choices = [
    { value: 'role', label: 'A replicated database of this cluster' },
    ...running.map(({ engine, data }) => ({
      value: data,
      label: `${engineOf(engine)?.title ?? engine} in ${data} on ${machine}`,
    })),
    { value: 'other', label: 'Another server' },
  ];
  const choose = (value: string | null) => {
    const found = running.find(({ data }) => data === value);
    const node = thing.with ? undefined : machine;
    if (value === 'role') onChange({ ...thing, node: undefined, server: undefined });
    else if (!found) onChange({ ...thing, node, server: { engine: defaultEngine, data: '' } });
    else
      onChange({
        ...thing,
        name: thing.name || found.engine,
        node,
        server: { engine: found.engine, data: found.data },
      });
  };
  const place = { node: thing.node, role: thing.with, user };
  return (
    <SimpleGrid cols={{ base: 1, sm: 2 }} style={{ alignItems: 'end' }}>
      <Select
        label="Server"
        data={choices}
        value={!server ? 'role' : running.some(({ data }) => data === server.data) ? server.data : 'other'}
        onChange={choose}
      />
      {server && (
        <>
          <Select
            label="Engine"
            data={engineChoices}
            value={server.engine ?? defaultEngine}
            onChange={(engine) =>
              onChange({ ...thing, server: { data: server.data, engine: engine ?? defaultEngine } })
            }
          />
          <FolderInput
            label="Data directory"
            required
            {...place}
            value={server.data}
            onChange={(data) => onChange({ ...thing, server: { ...server, data } })}
          />
          {engineOf(server.engine)?.usesBinaryLog && (
            <BinaryLogFields server={server} onChange={(changed) => onChange({ ...thing, server: changed })} />
          )}
          {engineOf(server.engine)?.usesSpool && (
            <FolderInput
              label="WAL archive directory"
              description="Where archive_command copies WAL. Needed for point-in-time recovery."
              {...place}
              value={server.spool ?? ''}
              onChange={(spool) => onChange({ ...thing, server: { ...server, spool: spool || undefined } })}
            />
          )}
        </>
      )}
    </SimpleGrid>
  );
}
