import { isMap, isScalar, isSeq, parseDocument, Scalar, type Document } from 'yaml';

// The form edits the YAML document itself, so the keys and comments that it does not show are kept.

export type Keys = string[];

export interface SyncDraft {
  endpoints: string[];
  /** The scalar at a key, or an empty text. */
  text: (...keys: Keys) => string;
  list: (...keys: Keys) => string[];
}

export const newSync = `kind: Sync
name: ""
rule: copy
source: first
endpoints:
  first: {}
  second: {}
`;

// Under the failsafe schema every scalar is text, as for the service: `010` and `1e3` stay as they are.
const parse = (text: string): Document => parseDocument(text, { schema: 'failsafe' });

const scalar = (node: unknown) => (isScalar(node) ? String(node.value ?? '') : '');

function endpointsOf(document: Document) {
  const endpoints = document.get('endpoints');
  return isMap(endpoints) ? endpoints.items : [];
}

/** Null if the text is not one sync, so that it can only be edited as YAML. */
export function readSync(text: string): SyncDraft | null {
  const document = parse(text);
  if (document.errors.length > 0 || !isMap(document.contents) || document.get('kind') !== 'Sync') return null;
  return {
    endpoints: endpointsOf(document).map((pair) => scalar(pair.key)),
    text: (...keys) => scalar(document.getIn(keys, true)),
    list: (...keys) => {
      const node = document.getIn(keys, true);
      return (isSeq(node) ? node.items : [node]).map(scalar).filter(Boolean);
    },
  };
}

function edit(text: string, change: (document: Document) => void): string {
  const document = parse(text);
  change(document);
  return document.toString({ lineWidth: 0 });
}

function set(document: Document, keys: Keys, value: string | string[]) {
  const parent = keys.slice(0, -1);
  if (value.length > 0) {
    // A map replaces the short form, such as `placement: any`.
    if (parent.length > 0 && !isMap(document.getIn(parent))) document.setIn(parent, document.createNode({}));
    document.setIn(keys, Array.isArray(value) ? document.createNode(value, { flow: true }) : value);
  } else if (document.hasIn(keys)) {
    document.deleteIn(keys);
    const rest = document.getIn(parent);
    if (parent.length === 1 && isMap(rest) && rest.items.length === 0) document.deleteIn(parent);
  }
}

/** Sets a key. An empty value removes it, which selects the default. */
export const withValue = (text: string, keys: Keys, value: string | string[]) =>
  edit(text, (document) => set(document, keys, value));

/** Sets the rule, and adds or removes the keys that depend on it. */
export const withRule = (text: string, rule: string) =>
  edit(text, (document) => {
    document.set('rule', rule);
    if (rule === 'multi-way') document.delete('source');
    else if (!document.has('source')) set(document, ['source'], scalar(endpointsOf(document)[0]?.key));
  });

export const withLocation = (text: string, endpoint: string, kind: 'node' | 'role', name: string) =>
  edit(text, (document) => {
    set(document, ['endpoints', endpoint, kind], name);
    set(document, ['endpoints', endpoint, kind === 'node' ? 'role' : 'node'], '');
  });

export const withNewEndpoint = (text: string) =>
  edit(text, (document) => {
    let index = endpointsOf(document).length + 1;
    while (document.hasIn(['endpoints', `endpoint-${index}`])) index++;
    document.setIn(['endpoints', `endpoint-${index}`], document.createNode({}));
  });

/** Renames an endpoint, unless the name is empty or taken. */
export const withEndpointName = (text: string, endpoint: string, name: string) =>
  edit(text, (document) => {
    const pair = endpointsOf(document).find(({ key }) => scalar(key) === endpoint);
    if (!pair || name === '' || document.hasIn(['endpoints', name])) return;
    pair.key = new Scalar(name);
    if (document.get('source') === endpoint) document.set('source', name);
  });

/** Removes an endpoint. No other becomes the source by itself, because a source overwrites the rest. */
export const withoutEndpoint = (text: string, endpoint: string) =>
  edit(text, (document) => {
    document.deleteIn(['endpoints', endpoint]);
    if (document.get('source') === endpoint) document.delete('source');
  });
