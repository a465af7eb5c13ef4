/** One connection to a guest's screen. */
export interface ScreenConnection extends EventTarget {
  disconnect(): void;
}

export type ScreenState = 'connecting' | 'connected' | 'waiting' | 'refused';

/** What a session needs of the world; a test brings its own. */
export interface ScreenWorld {
  open: () => ScreenConnection;
  /** Whether the guest can be reached now. It is asked first, because each attempt to connect is an audit record. */
  isReady: () => Promise<boolean>;
  wait: (milliseconds: number) => Promise<void>;
  show: (state: ScreenState) => void;
}

const retryMs = 500;
const mostRefusals = 3;

/** Keeps a screen connected through the migrations and restarts of its guest, until the signal aborts. */
export async function followScreen(world: ScreenWorld, signal: AbortSignal): Promise<void> {
  world.show('connecting');
  for (let refusals = 0; refusals < mostRefusals; await world.wait(retryMs)) {
    const ready = await world.isReady();
    if (signal.aborted) return;
    if (ready) refusals = (await connect(world, signal)) ? 0 : refusals + 1;
    if (signal.aborted) return;
    world.show('waiting');
  }
  if (!signal.aborted) world.show('refused');
}

/** Resolves when the connection has ended, with whether it was ever established. */
function connect(world: ScreenWorld, signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const connection = world.open();
    const close = () => connection.disconnect();
    let established = false;
    signal.addEventListener('abort', close);
    connection.addEventListener('connect', () => {
      established = true;
      world.show('connected');
    });
    connection.addEventListener('disconnect', () => {
      signal.removeEventListener('abort', close);
      resolve(established);
    });
  });
}
