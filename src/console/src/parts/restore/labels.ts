import type { ScenarioOption } from '../../../generated/api';
import { labelsFrom, type LabelOf } from '../fieldLabels';

/** The fields that stand for the flags which a node's messages name. */
export const restoreLabels = labelsFrom({
  timeline: 'Timeline',
  base: 'When',
  'replace-source': 'A replacement for the source',
  'ownership-by-name': 'Find the accounts by name',
  'numeric-owners': 'Always keep the numbers',
  'until-snapshot': 'Follow the earlier server',
  'luks-key-file': 'LUKS key file on the node',
  'image-format': 'Image format',
  with: 'Other disks of the guest',
});

export const scenarioLabels = (options: ScenarioOption[] = []): LabelOf =>
  labelsFrom(Object.fromEntries(options.map(({ name, label }) => [name, label])));
