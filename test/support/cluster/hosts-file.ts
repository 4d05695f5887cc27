/** A name that has no address. A label of more than 63 characters fails without a request to a name server. */
export const unknownHost = `${'x'.repeat(64)}.invalid`

/** Runs a command with the given file as `/etc/hosts`: `unshare … FILE COMMAND…`. */
export const withHosts = [
  'unshare',
  '--map-root-user',
  '--mount',
  'sh',
  '-c',
  'mount --bind "$0" /etc/hosts && exec "$@"',
]
