import { Group } from '@mantine/core';
import { State } from './Badge';

const meanings = new Map([
  ['application', 'The application took part in the backup.'],
  ['crash', 'The data is of one instant, as after a power cut.'],
  ['live', 'The data was read while it could change.'],
]);

export const meaningOf = (level: string) =>
  meanings.get(level) ?? 'The snapshot records none, or its vault has not been listed since.';

/** A snapshot's consistency, and whether it is a safety copy. */
export function Consistency({ of, safetyCopy }: { of: string | null | undefined; safetyCopy?: boolean }) {
  const level = of ?? 'unknown';
  return (
    <Group gap={4} title={meaningOf(level)}>
      {level}
      {safetyCopy && <State of="safety-copy" tone="warn" text="Safety copy" />}
    </Group>
  );
}
