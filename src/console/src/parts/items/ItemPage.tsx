import { Button, Group, Skeleton, Stack, Text } from '@mantine/core';
import { path } from '../../api/client';
import { useGet, useList } from '../../api/hooks';
import type { ItemDetail } from '../../api/items';
import type { CoverageItem } from '../../api/management';
import { Facts } from '../Facts';
import { moment } from '../format';
import { PageFrame } from '../PageFrame';
import { Panel } from '../Panel';
import { ProblemNote } from '../ProblemNote';
import { go, Link, setQuery, usePlace } from '../router';
import { When } from '../When';
import { ItemCopies, ItemPolicies, LastVerification } from './ItemCells';
import { GapAcceptance, ItemGaps } from './ItemGaps';
import { ItemObjectives } from './ItemObjectives';
import { objectivesOf } from './itemRows';
import { ItemTimeline } from './ItemTimeline';
import { ItemVerdict } from './ItemVerdict';
import { pointLink } from './links';
import { PointTable } from './PointTable';
import { pointBeforeChange } from './timeline';

const trail = [{ to: '/items', text: 'Items' }];

/** One item: its verdict with the reasons, and its restore points in every vault. */
export function ItemPage({ id }: { id: string }) {
  const before = usePlace().query.get('before');
  const { data: item, error } = useGet('/coverage/item', { id, before }, 30_000);
  const things = useList('/things', {}, 15_000);
  if (!item) {
    return (
      <PageFrame title="Item" trail={trail}>
        {error ? <ProblemNote error={error} /> : <Skeleton height={120} role="status" aria-busy aria-label="Loading" />}
      </PageFrame>
    );
  }

  const { coverage } = item;
  const objectives = objectivesOf(item.id, coverage, things.items);
  return (
    <PageFrame title={item.displayName} trail={trail} badge={<ItemVerdict of={{ coverage, objectives }} />}>
      <ProblemNote error={error ?? things.error} />
      {coverage && <Verdict item={item} coverage={coverage} />}
      {coverage?.kind === 'fleet-machine' ? (
        <Text size="sm">
          A fleet machine has its own vault. Its restore points are{' '}
          <Link to={coverage.name === '*' ? '/fleet' : path`/fleet/${coverage.name}`}>on its page in Fleet</Link>.
        </Text>
      ) : (
        <RestorePoints item={item} before={before} />
      )}
      {objectives.length > 0 && <ItemObjectives objectives={objectives} />}
    </PageFrame>
  );
}

function Verdict({ item, coverage }: { item: ItemDetail; coverage: CoverageItem }) {
  const good = pointBeforeChange(item.lanes);
  return (
    <Panel title="Verdict" actions={<GapAcceptance item={coverage} />}>
      <Stack gap="sm" style={{ overflowWrap: 'anywhere' }}>
        {good && (
          <Group gap="sm">
            <Button onClick={() => go(pointLink(good.vault, good.point))}>Restore the point before the change</Button>
            <Text size="sm">
              It is from {moment(good.point.time, true)}, in vault {good.vault}.
            </Text>
          </Group>
        )}
        {coverage.protected && (
          <Text size="sm">
            {coverage.unconfirmed
              ? 'Its recent copy off the node is in a vault that is slow to answer, so it is not confirmed.'
              : 'It has a recent copy off its node, and no check or test restore has failed.'}
          </Text>
        )}
        <ItemGaps item={coverage} size="sm" />
        <Facts
          of={[
            ['Policy', <ItemPolicies key="policies" of={{ coverage, objectives: [] }} />],
            ['Newest restore point', coverage.restorePoint ? <When key="point" at={coverage.restorePoint} /> : 'none'],
            ['Verified', <LastVerification key="verified" of={coverage.lastVerification} />],
            ['Copies', <ItemCopies key="copies" of={coverage} />],
          ]}
        />
      </Stack>
    </Panel>
  );
}

function RestorePoints({ item, before }: { item: ItemDetail; before: string | null }) {
  const paging = (
    <>
      {item.older && (
        <Button variant="default" onClick={() => setQuery({ before: item.older, point: null })}>
          Older points
        </Button>
      )}
      {before && (
        <Button variant="default" onClick={() => setQuery({ before: null, point: null })}>
          Newest points
        </Button>
      )}
    </>
  );
  return (
    <Panel title="Restore points" actions={paging} flush>
      {item.lanes.length > 0 && <ItemTimeline item={item} before={before} />}
      <PointTable lanes={item.lanes} />
    </Panel>
  );
}
