export const partialNotice =
  'Some evaluations are not counted, because a node has reached its limit of flags, environments and variations in use.'
