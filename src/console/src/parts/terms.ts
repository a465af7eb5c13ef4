const terms = new Map([
  ['attachedHere', 'attached'],
  ['blocks', 'writes blocked'],
  ['broken', 'not met'],
  ['proof', 'verification'],
  ['refused', 'rejected'],
  ['retire', 'delete'],
  ['tree', 'directory'],
]);

/** The term to display for an API value. The values themselves cannot change, because programs depend on them. */
export const termFor = (value: string): string => terms.get(value) ?? value;
