import { keepPreviousData, QueryClient, useInfiniteQuery, useMutation, useQuery, useQueryClient, type UseQueryResult } from '@tanstack/react-query';
import { withQuery } from './client';
import { joined, pageOf, type Page } from './paging';
import { expand, type ChangeRoute, type GetPath, type Input, type Params, type QueryValue, type Result } from './routes';
import { api, call } from './world';

export type Query<P extends GetPath> = Params<`GET ${P}`>;
type Answer<P extends GetPath> = Result<`GET ${P}`>;
type ItemOf<List> = List extends (infer Item)[] | Page<infer Item> ? Item : never;
type Item<P extends GetPath> = ItemOf<Answer<P>>;

/** The parameters, which are optional unless the path has one, and what follows them. */
type Arguments<P extends GetPath, Rest> = P extends `${string}{${string}` ? [params: Query<P>, rest?: Rest] : [params?: Query<P>, rest?: Rest];

const resolve = (template: string | null, params: unknown) => (template === null ? { path: null, query: {} } : expand(template, params as Record<string, QueryValue>));

/** What could not be read is tried again this often, for as long as it is looked at. */
const mendMs = 5_000;

/** What was read is shown at once and read again behind it. The client repeats what nobody answered, so this does not. */
export const queries = new QueryClient({
  defaultOptions: { queries: { retry: false, staleTime: 2_000, refetchOnWindowFocus: true, networkMode: 'always' }, mutations: { retry: false, networkMode: 'always' } },
});

/** Reads a resource. Its key is its path, so that an event can name what it made old. */
export function useGet<P extends GetPath>(template: P | null, ...[params, everyMs]: Arguments<P, number>): UseQueryResult<Answer<P>> {
  const { path, query } = resolve(template, params);
  return useQuery<Answer<P>>({
    queryKey: [path, query],
    queryFn: ({ signal }) => api.send('GET', withQuery(path ?? '', query), { signal }),
    enabled: path !== null,
    refetchInterval: query => (query.state.error ? mendMs : (everyMs ?? false)),
    placeholderData: keepPreviousData,
  });
}

/** Reads a list that may be a whole array or paged; of a paged one, its first page. */
export function useList<P extends GetPath>(path: P | null, ...params: Arguments<P, number>): { items: Item<P>[]; error: unknown; pending: boolean; refetch: () => void } {
  const answer = useGet(path, ...params);
  return { items: pageOf(answer.data as Page<Item<P>> | Item<P>[] | undefined).items, error: answer.error, pending: answer.isPending && path !== null, refetch: () => void answer.refetch() };
}

export interface Paged<T> {
  items: T[];
  error: unknown;
  pending: boolean;
  more: (() => void) | null;
  loadingMore: boolean;
}

/** Reads a list page after page. */
export function usePaged<P extends GetPath>(template: P | null, key: (item: Item<P>) => string, ...[params, limit = 100]: Arguments<P, number>): Paged<Item<P>> {
  const { path, query } = resolve(template, params);
  const answer = useInfiniteQuery({
    queryKey: [path, 'paged', query, limit],
    queryFn: async ({ pageParam, signal }) => pageOf(await api.send<Page<Item<P>> | Item<P>[]>('GET', withQuery(path ?? '', { ...query, limit, after: pageParam }), { signal })),
    initialPageParam: null as string | null,
    getNextPageParam: (page: Page<Item<P>>) => page.next,
    enabled: path !== null,
    refetchInterval: query => (query.state.error ? mendMs : false),
    placeholderData: keepPreviousData,
  });
  return {
    items: joined(answer.data?.pages ?? [], key),
    error: answer.error,
    pending: answer.isPending && path !== null,
    more: answer.hasNextPage ? () => void answer.fetchNextPage() : null,
    loadingMore: answer.isFetchingNextPage,
  };
}

export type Change<R extends ChangeRoute> = Input<R> & { reason?: string };

/** Makes changes. What the change may have touched is read again, whatever came of it. */
export function useChange<R extends ChangeRoute>(route: R, touches: string[] = []) {
  const client = useQueryClient();
  return useMutation<Result<R>, Error, Change<R>>({
    mutationFn: change => call(route, change),
    onSettled: () => {
      for (const path of touches) void invalidate(client, path);
    },
  });
}

/** Reads again whatever lies at or below the path. */
export const invalidate = (client: QueryClient, path: string) =>
  client.invalidateQueries({ predicate: query => typeof query.queryKey[0] === 'string' && (query.queryKey[0] === path || query.queryKey[0].startsWith(`${path}/`)) });
