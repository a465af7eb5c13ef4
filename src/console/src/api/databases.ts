export type {
  DatabaseHealth,
  DatabaseMember,
  DatabasePromotion,
  DatabaseUpdateRequest,
  ReplicatedDatabase,
} from '../../generated/api';

/** What a change of a replicated database makes out of date. */
export const touches = ['/replicated-databases', '/cluster', '/roles', '/overview'];
