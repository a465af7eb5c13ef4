import type { paths } from '../../generated/api';
import { withQuery, type Method } from './client';

type Entry<P extends keyof paths, M> = M extends Method
  ? [P, paths[P][Lowercase<M>]] extends [`/api/v1${infer Path}`, infer Operation extends { responses: unknown }]
    ? { route: `${M} ${Path}`; operation: Operation }
    : never
  : never;

type Operations = {
  [
    E in {
      [P in keyof paths]: Entry<P, Method>;
    }[keyof paths] as E['route']
  ]: E['operation'];
};

/** An operation of the OpenAPI document, such as `POST /roles/{role}/move`. */
export type Route = keyof Operations;
export type ChangeRoute = Exclude<Route, `GET ${string}`>;

type PathOf<R> = R extends `GET ${infer Path}` ? Path : never;
export type GetPath = PathOf<Route>;

export type QueryValue = string | number | boolean | null | undefined;

type Declared<R extends Route, In extends 'path' | 'query'> =
  NonNullable<Operations[R]['parameters'][In]> extends infer Names
    ? [Names] extends [never]
      ? never
      : keyof Names
    : never;

/** The path and query parameters of an operation, by name. */
export type Params<R extends Route> = [Declared<R, 'path'> | Declared<R, 'query'>] extends [never]
  ? Record<string, never>
  : Record<Declared<R, 'path'>, string> & Partial<Record<Declared<R, 'query'>, QueryValue>>;

/** The request body: an object for JSON, a string for YAML. */
export type Body<R extends Route> = Operations[R] extends {
  requestBody: { content: infer Content };
}
  ? Content[keyof Content]
  : never;

/** What a call must supply. */
export type Input<R extends Route> = R extends Route
  ? ([Declared<R, 'path'>] extends [never] ? { params?: Params<R> } : { params: Params<R> }) &
      ([Body<R>] extends [never] ? { body?: never } : { body: Body<R> })
  : never;

type Json<Response> = Response extends {
  content: { 'application/json': infer Value };
}
  ? Value
  : never;

/** The response of a successful call, or the approval request if the operation can need one. */
export type Result<R extends Route> = R extends Route
  ? Operations[R]['responses'] extends infer Responses
    ? Json<Responses[keyof Responses & (200 | 202)]>
    : never
  : never;

/** Fills in and escapes the path parameters. The remaining parameters are the query. */
export function expand(
  template: string,
  params: Record<string, QueryValue> = {},
): { path: string; query: Record<string, QueryValue> } {
  const query = { ...params };
  const path = template.replace(/\{(\w+)\}/g, (_, name: string) => {
    delete query[name];
    return encodeURIComponent(String(params[name]));
  });
  return { path, query };
}

/** The method and URL of a call, relative to the API's base. */
export function target<R extends Route>(route: R, params?: Params<R>): { method: Method; url: string } {
  const [method, template] = route.split(' ') as [Method, string];
  const { path, query } = expand(template, params);
  return { method, url: withQuery(path, query) };
}
