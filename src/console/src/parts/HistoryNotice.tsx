import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { describeGap } from './history';
import { Link } from './router';

const mostShown = 3;

/** Says above a list from the history which periods it lacks. */
export function HistoryNotice() {
  const can = useCan();
  const { data } = useGet(can('GET /history') ? '/history' : null, {}, 15_000);
  // A journal that is merely a moment behind would make the notice flicker.
  const gaps = (data?.missing ?? []).filter((gap) => gap.problem !== null || gap.source !== 'journal');
  if (!data?.available || gaps.length === 0) return null;
  return (
    <div className="banner tone-warn" role="status">
      <span>
        History is incomplete. {gaps.slice(0, mostShown).map(describeGap).join(' ')} <Link to="/settings">Details</Link>
      </span>
    </div>
  );
}
