import { describe, expect, expectTypeOf, it } from 'vitest';
import type { ApprovalAsked, Done, RoleDetail } from '../../generated/api';
import { target, type Input, type Result, type Route } from './routes';

describe('the target of a call', () => {
  it('escapes path parameters, so that a name cannot reach another route', () => {
    expect(target('POST /roles/{role}/stop', { role: '../a b?' })).toEqual({
      method: 'POST',
      url: '/roles/..%2Fa%20b%3F/stop',
    });
  });

  it('puts the other parameters in the query and omits empty ones', () => {
    const params = { id: '3f', vault: 'a&b', delay: null };

    expect(target('DELETE /snapshots/{id}', params).url).toBe('/snapshots/3f?vault=a%26b');
  });
});

// `npm run check` verifies these; they do nothing at run time.
describe('the types of a call', () => {
  type Move = Input<'POST /roles/{role}/move'>;

  it('accept only routes of the OpenAPI document', () => {
    expectTypeOf<'POST /roles/{role}/move'>().toExtend<Route>();
    expectTypeOf<'PUT /roles/{role}/move'>().not.toExtend<Route>();
    expectTypeOf<'POST /roles/{role}/mvoe'>().not.toExtend<Route>();
  });

  it('require the path parameters and the body', () => {
    type Role = { role: string };
    expectTypeOf<{ params: Role; body: { to: string } }>().toExtend<Move>();
    expectTypeOf<{ params: Role; body: { to: number } }>().not.toExtend<Move>();
    expectTypeOf<{ params: Role }>().not.toExtend<Move>();
    expectTypeOf<{ body: { to: string } }>().not.toExtend<Move>();
  });

  it('include the approval request among the results', () => {
    expectTypeOf<Result<'GET /roles/{role}'>>().toEqualTypeOf<RoleDetail>();
    expectTypeOf<Result<'DELETE /roles/{role}'>>().toEqualTypeOf<Done | ApprovalAsked>();
  });
});
