import { Button, Group, Select, Skeleton, Text, TextInput } from '@mantine/core';
import { useState, type ReactNode } from 'react';
import { words } from './format';
import { ProblemNote } from './ProblemNote';
import { setQuery, usePlace } from './router';
import { asked, counted, everything, fitting, isUnfiltered, sorted, type Choice, type SortValue } from './rows';
import { termFor } from './terms';

export interface Column<T> {
  title: string;
  cell: (row: T) => ReactNode;
  /** right for numbers, tight for what must not break, wide for sentences, narrow for what is mostly short. */
  look?: 'right' | 'tight' | 'wide' | 'narrow';
  /** False: the column is not there at all. */
  when?: boolean;
  /** What the list can be sorted by here; only of lists with a search, which have all of their rows. */
  sort?: (row: T) => SortValue;
}

interface Props<T> {
  label: string;
  columns: Column<T>[];
  rows: T[];
  rowKey: (row: T) => string;
  empty?: string;
  pending?: boolean;
  error?: unknown;
  /** Of a list that the service gives page by page: its next page. Of others the first rows are shown, and more when they are asked for. */
  more?: (() => void) | null;
  loadingMore?: boolean;
  /** Fewer than the default suit rows with several controls, which are slow to draw. */
  initialRows?: number;
  /** What of a row is searched in. Few rows are seen at a glance, and have no search. */
  find?: (row: T) => string;
  /** What else such a list can be narrowed by. */
  choices?: Choice<T>[];
}

const atOnce = 100;
const glance = 12;

/** Rows with named columns; on a phone, each row is a small list of its own. What it is narrowed to and sorted by is in the address. */
export function DataTable<T>({ find, choices = [], ...table }: Props<T>) {
  const { query } = usePlace();
  if (!find) return <Rows {...table} />;
  const text = query.get('q') ?? '';
  const sort = query.get('sort') ?? '';
  const by = table.columns.find(column => column.sort && column.title.toLowerCase() === sort.replace(/^-/, ''));
  const inOrder = (rows: T[]) => (by?.sort ? sorted(rows, by.sort, sort.startsWith('-')) : rows);
  if (table.rows.length <= glance && isUnfiltered(table.rows, choices, query)) return <Rows {...table} rows={inOrder(table.rows)} sort={sort} />;
  const rows = fitting(table.rows, text, find, choices, query);
  return (
    <>
      <Group p="xs" gap="sm">
        <TextInput aria-label={`Filter ${table.label.toLowerCase()}`} placeholder="Filter" value={text} onChange={event => setQuery({ q: event.currentTarget.value })} w={300} />
        {choices.map(choice => <ChoiceSelect key={choice.name} choice={choice} rows={fitting(table.rows, text, find, choices.filter(other => other !== choice), query)} query={query} />)}
        <Text size="sm" c="dimmed" role="status">{rows.length < table.rows.length ? `${rows.length} of ${table.rows.length}` : table.rows.length}</Text>
      </Group>
      <Rows {...table} rows={inOrder(rows)} sort={sort} empty={rows.length < table.rows.length ? 'No matches.' : table.empty} />
    </>
  );
}

function ChoiceSelect<T>({ choice, rows, query }: { choice: Choice<T>; rows: T[]; query: URLSearchParams }) {
  const values = counted(rows, choice.of);
  const value = asked(choice, query);
  if (value !== null && !values.some(([known]) => known === value)) values.push([value, 0]);
  if (values.length < 2 && value === null) return null;
  return (
    <Select aria-label={choice.label} w={190} allowDeselect={false} value={value ?? everything} onChange={next => setQuery({ [choice.name]: next === (choice.initial ?? everything) ? null : next })}
      data={[{ value: everything, label: `${choice.label}: any (${rows.length})` }, ...values.map(([known, many]) => ({ value: known, label: `${words(termFor(known))} (${many})` }))]} />
  );
}

function Rows<T>({ label, columns, rows: all, rowKey, empty, pending, error, more, loadingMore, sort, initialRows = atOnce }: Omit<Props<T>, 'find' | 'choices'> & { sort?: string }) {
  const [most, setMost] = useState(initialRows);
  const rows = more === undefined ? all.slice(0, most) : all;
  const shown = columns.filter(column => column.when !== false);
  if (error && rows.length === 0) return <div className="inside"><ProblemNote error={error} /></div>;
  if (pending && rows.length === 0) return <div className="inside" aria-busy="true" aria-label={`${label}: loading`} role="status"><Skeleton height={14} mb={8} /><Skeleton height={14} width="70%" /></div>;
  // A page may be empty and not the last: the service looks at so many rows for each, and no filter fitted one of them.
  const rest = all.length - rows.length;
  const further = rest > 0 ? <Group justify="center" p="xs"><Button variant="default" onClick={() => setMost(most + 5 * atOnce)}>Show more ({rest})</Button></Group> : more && <Group justify="center" p="xs"><Button variant="default" loading={loadingMore} onClick={more}>{rows.length === 0 ? 'Search older entries' : 'Show more'}</Button></Group>;
  if (rows.length === 0) return <>{further ? <div className="empty">No matches in the most recent entries.</div> : <div className="empty">{empty ?? 'No entries.'}</div>}{further}</>;
  return (
    <>
      <div className="scroll" role="group" aria-label={`${label}, table`} tabIndex={0}>
        <table className="table" role="table">
          <caption className="unseen">{label}</caption>
          <thead role="rowgroup">
            <tr role="row">{shown.map((column, i) => <Heading key={i} column={column} sort={sort} />)}</tr>
          </thead>
          <tbody role="rowgroup">
            {rows.map(row => (
              <tr key={rowKey(row)} role="row">{shown.map((column, i) => <td key={i} role="cell" className={column.title ? column.look : 'actions'} data-label={column.title}><div className="cell">{column.cell(row)}</div></td>)}</tr>
            ))}
          </tbody>
        </table>
      </div>
      {further}
    </>
  );
}

function Heading<T>({ column, sort }: { column: Column<T>; sort?: string }) {
  const name = column.title.toLowerCase();
  const [up, down] = [sort === name, sort === `-${name}`];
  return (
    <th scope="col" role="columnheader" className={column.look} aria-sort={up ? 'ascending' : down ? 'descending' : undefined}>
      {sort !== undefined && column.sort
        ? <button type="button" className="sort" onClick={() => setQuery({ sort: up ? `-${name}` : down ? null : name })}>{column.title}<span aria-hidden>{up ? ' ↑' : down ? ' ↓' : ''}</span></button>
        : column.title || <span className="unseen">Actions</span>}
    </th>
  );
}
