export interface KeyInput {
  text?: string;
  keys?: string[];
}

type KeyPress = Pick<KeyboardEvent, 'key' | 'ctrlKey' | 'altKey' | 'shiftKey' | 'metaKey'>;

const longestText = 1024;
const mostKeys = 64;

const qemuNames = new Map(
  Object.entries({
    Enter: 'ret',
    Escape: 'esc',
    Tab: 'tab',
    Backspace: 'backspace',
    Delete: 'delete',
    Insert: 'insert',
    Home: 'home',
    End: 'end',
    PageUp: 'pgup',
    PageDown: 'pgdn',
    ArrowUp: 'up',
    ArrowDown: 'down',
    ArrowLeft: 'left',
    ArrowRight: 'right',
  }),
);

/** What a key press sends to a virtual machine; null if the browser keeps it. */
export function inputOf({ key, ctrlKey, altKey, shiftKey, metaKey }: KeyPress): KeyInput | null {
  // Shift+Tab leaves the screen, so that it is no trap for a keyboard.
  if (metaKey || (key === 'Tab' && shiftKey)) return null;
  const isShortcut = (ctrlKey || altKey) && /^[a-z0-9]$/i.test(key);
  if (!isShortcut && /^[ -~]$/.test(key)) return { text: key };
  const name = isShortcut || /^F\d{1,2}$/.test(key) ? key.toLowerCase() : qemuNames.get(key);
  if (name === undefined) return null;
  return { keys: [[ctrlKey && 'ctrl', altKey && 'alt', shiftKey && 'shift', name].filter(Boolean).join('-')] };
}

/** Sends input in order, one request at a time. What is typed meanwhile is combined. */
export class KeyQueue {
  private waiting: KeyInput[] = [];
  private sending = false;

  constructor(
    private readonly send: (input: KeyInput) => Promise<unknown>,
    private readonly failed: (error: unknown) => void,
  ) {}

  add({ text = '', keys = [] }: KeyInput) {
    const last = this.waiting.at(-1);
    const merged = { text: (last?.text ?? '') + text, keys: [...(last?.keys ?? []), ...keys] };
    // A request types its text before its keys.
    const keepsOrder = text === '' || !last?.keys?.length;
    if (last && keepsOrder && merged.text.length <= longestText && merged.keys.length <= mostKeys)
      Object.assign(last, merged);
    else this.waiting.push({ text, keys });
    if (!this.sending) void this.drain();
  }

  private async drain() {
    this.sending = true;
    try {
      for (let next = this.waiting.shift(); next; next = this.waiting.shift()) await this.send(next);
    } catch (error) {
      this.waiting = []; // The rest of a command line must not run without its start.
      this.failed(error);
    } finally {
      this.sending = false;
    }
  }
}
