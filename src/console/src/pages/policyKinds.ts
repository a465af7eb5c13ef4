import type { PolicyThing } from '../api/management';

type Kind = PolicyThing['kind'];

export const takesNode = (kind: Kind) => ['tree', 'volume', 'image', 'database'].includes(kind);
export const takesRole = (kind: Kind) => ['tree', 'image', 'database'].includes(kind);
export const hasFiles = (kind: Kind) => !['database', 'image', 'cluster'].includes(kind);

const isPath = (kind: Kind) => ['tree', 'volume', 'image'].includes(kind);

/**
 * Changes an item's kind. It keeps only the keys that the new kind takes, and fills in what is obvious.
 * @param members The nodes that can run a backup.
 */
export function withKind(item: PolicyThing, kind: Kind, members: string[]): PolicyThing {
  const role = takesRole(kind) ? item.with : undefined;
  const node = item.node ?? (members.length === 1 ? members[0] : undefined);
  const names: Partial<Record<Kind, string | null>> = { cluster: '*', node, machine: node };
  // A replicated database is found by its name, on whichever node is its primary.
  const nodes: Partial<Record<Kind, PolicyThing['node']>> = { tree: item.node, volume: item.node, image: node };
  return {
    ...(hasFiles(kind) && { ...item, server: undefined, sqlServer: undefined, fileSystems: undefined }),
    kind,
    name: names[kind] ?? (isPath(kind) && isPath(item.kind) ? item.name : ''),
    node: role ? undefined : nodes[kind],
    with: role,
  };
}
