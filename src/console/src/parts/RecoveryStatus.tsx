import { Button, CopyButton, Group, Text } from '@mantine/core';
import type { Recovery } from '../api/management';
import { State } from './Badge';
import { bytes } from './format';
import { ProgressBar } from './ProgressBar';

export function RecoveryState({ of }: { of: Recovery }) {
  if (of.status?.problems.length) return <State of="problem" />;
  return <State of={of.state} tone={of.state === 'running' ? 'ok' : undefined} />;
}

export function RecoveryLocation({ of }: { of: Recovery }) {
  const location = of.status?.location;
  if (!location) return '–';
  return (
    <Group gap={6} wrap="nowrap">
      <span className="mono">{location}</span>
      <CopyButton value={location}>
        {({ copied, copy }) => (
          <Button
            size="compact-xs"
            variant="default"
            flex="none"
            aria-label={`Copy the location of ${of.name}`}
            onClick={copy}
          >
            {copied ? 'Copied' : 'Copy'}
          </Button>
        )}
      </CopyButton>
    </Group>
  );
}

/** A mirror stays unfinished even when it has caught up. */
export const hasMirror = ({ kind, status }: Recovery) => (kind === 'iscsi' || kind === 'vm') && !!status?.progress;

/** Its problems, its progress, and why it is not running. */
export function RecoveryActivity({ of }: { of: Recovery }) {
  const progress = of.status?.progress;
  const problems = of.status?.problems ?? [];
  if (!progress && problems.length === 0 && !of.reason && !of.backup) return '–';
  return (
    <>
      {problems.map((problem) => (
        <Text key={problem.code} size="sm" c="var(--bad)">
          {problem.message}
        </Text>
      ))}
      {of.reason && <Text size="sm">{of.reason}</Text>}
      {progress && (
        <Text size="sm">
          {progress.activity}
          {hasMirror(of) && progress.isComplete && ': ready to finish'}
        </Text>
      )}
      {progress && !progress.isComplete && (
        <ProgressBar
          label={progress.activity}
          of={{
            done: progress.doneBytes,
            total: progress.totalBytes,
            bytesPerSecond: null,
            secondsLeft: null,
            path: null,
          }}
        />
      )}
      {of.backup && (
        <Text size="sm" c={of.backup.state === 'failed' ? 'var(--bad)' : undefined}>
          {of.backup.message}
        </Text>
      )}
    </>
  );
}

export function changesOf({ kind, status }: Recovery) {
  if (kind === 'mount') return 'Read-only';
  if (kind === 'instantRestore' && status?.progress?.isComplete) return 'Written in place';
  if (status?.disks?.length && status.disks.every((disk) => !disk.hasOverlay)) return 'Written in place';
  return status?.changedBytes == null ? 'Unknown' : bytes(status.changedBytes);
}
