import { useQuery } from '@tanstack/react-query';
import { executed } from './acts';
import type { Input, Route } from './routes';
import { call } from './world';

/**
 * Requests the preview of a change, unless the input is null. It is never cached, and does not change while the user
 * reads it.
 */
export function useDryRun<R extends Route>(route: R, input: NoInfer<Input<R>> | null) {
  return useQuery({
    queryKey: [{ dryRun: route }, input],
    queryFn: async ({ signal }) => executed(await call(route, { ...(input as Input<R>), signal, patienceMs: 5_000 })),
    enabled: input !== null,
    staleTime: 'static',
    gcTime: 0,
  });
}
