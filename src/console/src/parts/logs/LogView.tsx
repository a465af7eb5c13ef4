import { Button, Checkbox, Group, NativeSelect, Skeleton, Stack, Text, TextInput } from '@mantine/core';
import { useEffect, useMemo, useRef, useState } from 'react';
import { useGet } from '../../api/hooks';
import { count } from '../format';
import { ProblemNote } from '../ProblemNote';
import { download } from '../saveFile';
import { LogLines } from './LogLines';

const [defaultLines, maxLines] = [200, 5000];
const periods = [
  { value: '', label: 'Any time' },
  { value: '10m', label: '10 minutes ago' },
  { value: '1h', label: '1 hour ago' },
  { value: '1d', label: '1 day ago' },
  { value: '7d', label: '7 days ago' },
];

interface Props {
  /** A role or job. */
  role?: string;
  node?: string;
  run?: string | null;
  /** Scrolls the page to it, for a reader who followed a link. */
  reveal?: boolean;
}

/** The log of a role or job from all nodes, or a node's own log. */
export function LogView({ role = '', node = '', run, reveal }: Props) {
  const [since, setSince] = useState('');
  const [until, setUntil] = useState('');
  const [limit, setLimit] = useState(defaultLines);
  const [follows, setFollows] = useState(true);
  const [search, setSearch] = useState('');
  const filters = { since, until, limit };
  const everyMs = follows ? 2_000 : undefined;
  const ofRole = useGet(role ? '/roles/{role}/logs' : null, { role, run, ...filters }, everyMs);
  const ofNode = useGet(node ? '/nodes/{node}/logs' : null, { node, ...filters }, everyMs);
  const { data, error, isPending } = role ? ofRole : ofNode;
  const all = data?.lines;
  const lines = useMemo(
    () =>
      (all ?? []).filter((line) =>
        `${line.node} ${line.source}: ${line.text}`.toLowerCase().includes(search.toLowerCase()),
      ),
    [all, search],
  );
  const frame = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (reveal && !isPending) frame.current?.scrollIntoView({ block: 'nearest' });
  }, [reveal, isPending]);

  function showNewest() {
    setUntil('');
    setLimit(defaultLines);
  }

  function showEarlier() {
    setFollows(false);
    if (limit < maxLines) setLimit(maxLines);
    else setUntil(all?.[0]?.at ?? '');
  }

  const save = () =>
    download(
      `${role || node}.log`,
      lines.map((line) => `${line.at} ${line.node} ${line.source}: ${line.text}\n`).join(''),
    );
  return (
    <Stack gap="xs" ref={frame}>
      <Group gap="sm" align="end">
        <NativeSelect
          label="Since"
          data={periods}
          value={since}
          onChange={(event) => {
            setSince(event.currentTarget.value);
            showNewest();
          }}
        />
        <TextInput
          label="Filter these lines"
          value={search}
          onChange={(event) => setSearch(event.currentTarget.value)}
        />
        <Checkbox
          label="Follow"
          mb={8}
          checked={follows}
          onChange={() => {
            setFollows(!follows);
            if (!follows) showNewest();
          }}
        />
        <Button variant="default" ml="auto" disabled={lines.length === 0} onClick={save}>
          Download log
        </Button>
      </Group>
      <ProblemNote error={error} />
      {isPending && <Skeleton height={80} />}
      {data?.truncated && (
        <Group gap="xs">
          <Text size="sm" c="dimmed">
            Showing {count(data.lines.length, 'line')}.
          </Text>
          <Button size="compact-xs" variant="default" onClick={showEarlier}>
            Show earlier lines
          </Button>
        </Group>
      )}
      {data && <LogLines log={{ ...data, lines }} label={`Log of ${role || node}`} empty="No matching log lines." />}
    </Stack>
  );
}
