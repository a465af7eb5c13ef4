import { useCan } from './api/features';
import type { Overview } from './api/management';
import { State } from './parts/Badge';
import { Link, usePlace } from './parts/router';
import { allowedSections, ownsPath } from './sections';

interface Props {
  overview: Overview | undefined;
}

/** The sidebar's entries. Each opens the first page of its task. */
export function TaskLinks({ overview, onFollow }: Props & { onFollow: () => void }) {
  const { path } = usePlace();
  return allowedSections(useCan()).map(({ title, icon: Icon, pages }) => (
    <Link
      key={title}
      to={pages[0]!.to}
      onClick={onFollow}
      aria-current={pages.some((page) => ownsPath(page, path)) || undefined}
    >
      <Icon size={18} stroke={1.7} aria-hidden />
      {title}
      {pages.map(({ to }) => (
        <Pending key={to} page={to} overview={overview} />
      ))}
    </Link>
  ));
}

/** The pages of the current task. */
export function PageTabs({ overview }: Props) {
  const { path } = usePlace();
  const section = allowedSections(useCan()).find(({ pages }) => pages.some((page) => ownsPath(page, path)));
  if (!section || section.pages.length < 2) return null;
  return (
    <nav className="page-tabs" aria-label="Pages">
      {section.pages.map((page) => (
        <Link key={page.to} to={page.to} aria-current={ownsPath(page, path) ? 'page' : undefined}>
          {page.text}
          <Pending page={page.to} overview={overview} />
        </Link>
      ))}
    </nav>
  );
}

function Pending({ page, overview }: Props & { page: string }) {
  const { open, critical } = overview?.alerts ?? {};
  const { waiting, forMe } = overview?.approvals ?? {};
  if (page === '/alerts' && open)
    return <State of="open" tone={critical ? 'bad' : 'warn'} text={`${open} open`} plain />;
  if (page === '/approvals' && waiting)
    return <State of="waiting" tone={forMe ? 'warn' : 'calm'} text={`${waiting} waiting`} plain />;
  return null;
}
