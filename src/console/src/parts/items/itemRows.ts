import type { CoverageItem, Thing } from '../../api/management';
import { stateOf, urgencyOf } from '../itemState';
import { sorted } from '../rows';
import { termFor } from '../terms';
import { statusOf } from './coverageStatus';

/** An item with the server's verdicts on it. */
export interface ItemRow {
  id: string;
  name: string;
  kind: string;
  /** Null for an item of a policy that the coverage report does not list, such as some of a node's volumes. */
  coverage: CoverageItem | null;
  /** The RPO verdict of each policy that protects it, the most urgent first. */
  objectives: Thing[];
}

const urgency = { gap: 0, broken: 0, overdue: 0, unconfirmed: 1, unknown: 1, accepted: 2, protected: 3, met: 3 };

export const verdictOf = ({ coverage, objectives: [worst] }: Pick<ItemRow, 'coverage' | 'objectives'>) =>
  coverage ? statusOf(coverage) : worst ? stateOf(worst) : 'unknown';

export const policiesOf = ({ coverage, objectives }: Pick<ItemRow, 'coverage' | 'objectives'>) =>
  coverage?.policies ?? objectives.map(({ policy }) => policy);

export function objectivesOf(id: string, coverage: CoverageItem | null, things: Thing[]): Thing[] {
  const own = things.filter(({ key, policy }) =>
    coverage ? coverage.policyItems.includes(key) && coverage.policies.includes(policy) : key === id,
  );
  return sorted(own, urgencyOf, false);
}

/** Lists every item once, the most urgent first. */
export function itemRows(items: CoverageItem[], things: Thing[]): ItemRow[] {
  const byKey = new Map<string, Thing[]>();
  for (const thing of things) byKey.set(thing.key, [...(byKey.get(thing.key) ?? []), thing]);
  const covered = new Set(items.flatMap(({ id, policyItems }) => [id, ...policyItems]));
  const listed = items.map((coverage) => {
    const { id, displayName, kind, policyItems } = coverage;
    const candidates = policyItems.flatMap((key) => byKey.get(key) ?? []);
    return { id, name: displayName ?? id, kind, coverage, objectives: objectivesOf(id, coverage, candidates) };
  });
  const others = [...byKey].flatMap(([id, same]) =>
    same.slice(0, covered.has(id) ? 0 : 1).map(({ displayName, kind }) => ({
      id,
      name: displayName ?? id,
      kind: termFor(kind),
      coverage: null,
      objectives: objectivesOf(id, null, same),
    })),
  );
  return sorted<ItemRow>([...listed, ...others], (row) => urgency[verdictOf(row)], false);
}
