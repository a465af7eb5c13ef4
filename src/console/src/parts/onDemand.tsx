import { useEffect, useState, type ComponentType } from 'react';

/** Loads a component when it is first shown. React's `lazy` would keep its placeholder for at least 300 ms. */
export function onDemand<Props extends object>(load: () => Promise<ComponentType<Props>>): ComponentType<Props> {
  let cached: ComponentType<Props> | undefined;
  return function OnDemand(props: Props) {
    const [{ Loaded, error }, setState] = useState<{ Loaded?: ComponentType<Props>; error?: Error }>({
      Loaded: cached,
    });
    useEffect(() => {
      if (Loaded) return;
      load().then(
        (component) => {
          cached = component;
          setState({ Loaded: component });
        },
        (error: Error) => setState({ error }),
      );
    }, [Loaded]);
    if (error) throw error;
    return Loaded ? <Loaded {...props} /> : <div role="status" aria-busy="true" aria-label="Loading" />;
  };
}
