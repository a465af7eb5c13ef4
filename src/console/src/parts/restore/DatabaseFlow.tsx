import { Alert, Button, Group, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../../api/features';
import { useList, usePaged } from '../../api/hooks';
import type { DatabaseInVault } from '../../api/management';
import { engineOf } from '../database/engines';
import { moment } from '../format';
import { go, usePlace } from '../router';
import { restoreLink, type RestoreAddress } from './links';
import { databaseAt, pointOf } from './points';
import { RestoreForm } from './RestoreForm';
import { Step } from './Step';
import { pageSize, PointLabel, Timeline, useTimelineEnd } from './Timeline';

/** The catalog's base backups are shown at once. The vault's own list, which takes longer, completes them. */
export function DatabaseFlow({ vault, name }: { vault: string; name: string }) {
  const { query } = usePlace();
  const [source, snapshot, time] = [query.get('source') ?? undefined, query.get('snapshot'), query.get('time')];
  const address = { vault, source, database: name };
  const to = useTimelineEnd();
  const catalog = usePaged(
    source || snapshot ? '/snapshots' : null,
    (row) => row.id,
    { vault, source: source ?? snapshot, to },
    pageSize,
  );
  const listed = useList(useCan()('GET /databases') ? '/databases' : null, { vault });
  const databases = listed.items.filter((one) => one.name === name);
  const known = new Map(catalog.items.map((row) => [row.id, pointOf(row)]));
  const bases = databases.flatMap((one) =>
    one.bases.map((base) => known.get(base.snapshot) ?? { ...base, id: base.snapshot, warnings: [] }),
  );
  const points = bases.length > 0 ? bases : [...known.values()];
  const what = <Step title="What" chosen={`Database ${name}`} change="/restore" />;
  if (!snapshot && !time) {
    const newest = databaseAt(databases, null, 'latest');
    return (
      <>
        {what}
        <Step title="When" current>
          {databases.length > 1 && (
            <Text size="sm">
              {databases.length} different databases had this name. A point in time selects the one with the last base
              backup before it.
            </Text>
          )}
          {(listed.pending || newest?.anyPoint) && <PointInTime database={newest} address={address} />}
          <Timeline
            points={points}
            address={address}
            pending={listed.pending}
            error={listed.error}
            more={catalog.more}
          />
        </Step>
      </>
    );
  }

  const database = databaseAt(databases, snapshot, time);
  const point = points.find(({ id }) => id === snapshot);
  const gtid = query.get('gtid') ?? undefined;
  const target = snapshot ? { base: snapshot, immediate: true } : time === 'latest' ? { gtid } : { time };
  return (
    <>
      {what}
      <Step
        title="When"
        chosen={
          point ? (
            <PointLabel point={point} withDay />
          ) : time === 'latest' ? (
            gtid ? (
              `Up to and including GTID ${gtid}`
            ) : (
              'The latest state in the vault'
            )
          ) : (
            moment(time, true)
          )
        }
        change={restoreLink(address)}
      />
      <RestoreForm
        error={listed.error ?? (listed.pending ? null : `${name} has no base backup for this point. Choose another.`)}
        backup={
          database && {
            kind: 'database',
            store: vault,
            snapshot: '',
            paths: [],
            database: { name, id: database.id, ...target },
            hasWal: engineOf(database.engine)?.hasInstantRestore,
            hasBinaryLog: engineOf(database.engine)?.usesBinaryLog,
          }
        }
      />
    </>
  );
}

function PointInTime({ database, address }: { database?: DatabaseInVault; address: RestoreAddress }) {
  const [typed, setTyped] = useState('');
  return (
    <>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          go(restoreLink({ ...address, time: new Date(typed).toJSON() }));
        }}
      >
        <Group gap="xs" align="flex-end">
          <TextInput
            type="datetime-local"
            step={1}
            size="xs"
            required
            withAsterisk={false}
            label="Point in time"
            description={
              !database
                ? 'Reading the vault…'
                : `Backups span ${moment(database.bases.at(-1)?.taken, 'seconds')} to ${moment(database.latest, true)}.`
            }
            value={typed}
            onChange={(event) => setTyped(event.currentTarget.value)}
          />
          <Button disabled={!database} type="submit" variant="default">
            Use this time
          </Button>
          <Button
            disabled={!database}
            variant="default"
            onClick={() => go(restoreLink({ ...address, time: 'latest' }))}
          >
            Use the latest state
          </Button>
        </Group>
      </form>
      {engineOf(database?.engine)?.usesBinaryLog && <GtidTarget address={address} />}
      {database?.walGaps?.map((gap) => (
        <Alert key={gap} color="yellow" variant="outline">
          {gap}
        </Alert>
      ))}
      <Text size="sm">Or restore to the end of a base backup:</Text>
    </>
  );
}

function GtidTarget({ address }: { address: RestoreAddress }) {
  const [typed, setTyped] = useState('');
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        go(restoreLink({ ...address, time: 'latest', gtid: typed.trim() }));
      }}
    >
      <Group gap="xs" align="flex-end">
        <TextInput
          size="xs"
          label="GTID"
          description="The last transaction to restore, such as 0-1-42 or UUID:42."
          value={typed}
          onChange={(event) => setTyped(event.currentTarget.value)}
        />
        <Button disabled={!typed.trim()} type="submit" variant="default">
          Use this GTID
        </Button>
      </Group>
    </form>
  );
}
