import type { Thing } from '../../api/management';
import { State } from '../Badge';
import { stateOf } from '../itemState';
import { VaultUnreachable } from '../PolicyStatus';
import type { Tone } from '../tone';
import { verdictOf, type ItemRow } from './itemRows';

const tones: Record<string, Tone> = { gap: 'bad', accepted: 'warn', unconfirmed: 'warn' };

export function ItemVerdict({ of }: { of: Pick<ItemRow, 'coverage' | 'objectives'> }) {
  const verdict = verdictOf(of);
  return <State of={verdict} tone={tones[verdict]} />;
}

export const RpoVerdict = ({ of }: { of: Thing }) =>
  of.unreachableVaults ? <VaultUnreachable /> : <State of={stateOf(of)} />;
