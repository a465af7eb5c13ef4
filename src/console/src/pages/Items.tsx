import { withQuery } from '../api/client';
import { ItemList } from '../parts/items/ItemList';
import { ItemPage } from '../parts/items/ItemPage';
import { Redirect } from '../parts/restore/Redirect';
import { usePlace } from '../parts/router';

export function Items() {
  const id = usePlace().query.get('id');
  return id ? <ItemPage key={id} id={id} /> : <ItemList />;
}

/** The addresses `/coverage` and `/things`, with their filters. */
export function ItemsAlias() {
  const { policy, q = policy, ...filters } = Object.fromEntries(usePlace().query);
  return <Redirect to={withQuery('/items', { ...filters, q })} />;
}
