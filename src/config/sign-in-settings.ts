import type { Keyring } from '../mesh/transport/keyring.ts'
import { defineSetting, UsageError } from './option-parser.ts'
import { readInteger, readPublicUrl } from './read-values.ts'

const urlWanted = 'a URL that begins with https://, or http:// on this machine'

/** Settings for OpenID Connect sign-in and CI job tokens. They must be the same on every node. */
export const signInSettings = {
  signInIssuer: defineSetting(
    { value: 'URL', help: 'OpenID Connect provider that people sign in with.' },
    urlWanted,
    readSecureUrl,
  ),
  signInName: defineSetting(
    { value: 'NAME', help: 'Name of the identity provider in the dashboard, such as Acme. Default: its host.' },
    'a name of at most 40 characters',
    (text) => (text.length > 40 ? null : text.trim()),
  ),
  signInClient: defineSetting(
    { value: 'ID', help: 'Client ID that you registered with the provider.' },
    'a client id',
    (text) => text,
  ),
  signInSecret: defineSetting(
    { value: 'SECRET', secret: true, help: 'Client secret; none for a public client.' },
    'a client secret',
    (text) => text,
  ),
  /** The provider accepts a single URL, so people from all nodes return to this one. */
  signInUrl: defineSetting(
    { value: 'URL', help: 'Dashboard URL. Register it with the provider as a redirect URL, with a trailing slash.' },
    urlWanted,
    readSecureUrl,
  ),
  /** Okta and Dex send groups only for `groups`. Entra and Okta renew sessions only for `offline_access`. */
  signInScope: defineSetting(
    {
      value: 'SCOPES',
      default: 'openid profile email',
      help: 'Scopes to request. Some providers also need groups or offline_access.',
    },
    'names separated by blanks, with openid',
    (text) => (text.split(' ').includes('openid') && /^[\x21-\x7e ]+$/.test(text) ? text : null),
  ),
  signInHours: defineSetting(
    { value: 'HOURS', default: '8', help: 'How long a session lasts if the provider does not renew it.' },
    'a whole number from 1 to 168',
    (text) => {
      const hours = readInteger(text, 168)
      return hours === 0 ? null : hours
    },
  ),
  /** The operator names them, because nodes send requests to each. */
  jobIssuers: defineSetting(
    {
      value: 'URL,...',
      help: "Issuers whose tokens CI jobs can use as an API key. The tokens' audience must be --sign-in-url.",
    },
    'URLs separated by commas, like https://token.actions.githubusercontent.com',
    (text) => {
      const issuers = text.split(',').flatMap((part) => (part.trim() === '' ? [] : readSecureUrl(part.trim())))
      return issuers.every((one) => one !== null) ? issuers : null
    },
  ),
}

/**
 * Accepts plain HTTP only on this machine, because it reveals codes and tokens. Returns the text unchanged, because the
 * ids of people contain a hash of the issuer.
 */
function readSecureUrl(text: string): string | null {
  if (text === '') return text
  if (readPublicUrl(text) === null) return null
  const { protocol, hostname } = new URL(text)
  return protocol === 'https:' || /^(localhost|127\.[\d.]+|\[::1\])$/.test(hostname) ? text : null
}

interface SignInValues {
  readonly signInIssuer: string
  readonly signInName: string
  readonly signInClient: string
  readonly signInSecret: string
  readonly signInUrl: string
  readonly signInScope: string
  readonly signInHours: number
  readonly jobIssuers: readonly string[]
  readonly adminKey: string
  readonly meshKey: Keyring
}

/** Returns the settings of `http/`. Throws UsageError if one is missing. */
export function readSignInSettings(values: SignInValues) {
  const { signInIssuer: issuer, signInClient: client, signInUrl, jobIssuers, adminKey } = values
  if (issuer === '' && jobIssuers.length === 0) return { signIn: undefined, jobTokens: undefined }
  const missing = [
    ...(issuer !== '' && client === '' ? ['--sign-in-client'] : []),
    ...(signInUrl === '' ? ['--sign-in-url'] : []),
    ...(adminKey === '' ? ['--admin-key'] : []),
  ]
  if (missing.length > 0)
    throw new UsageError(`${issuer === '' ? '--job-issuers' : '--sign-in-issuer'} also needs ${missing.join(' and ')}.`)
  const url = readPublicUrl(signInUrl)?.url ?? ''
  const { signInSecret: secret, signInScope: scope, signInHours: hours, signInName } = values
  const name = signInName || undefined
  return {
    signIn: issuer === '' ? undefined : { issuer, name, client, secret: secret || undefined, url, scope, hours },
    jobTokens: jobIssuers.length === 0 ? undefined : { issuers: jobIssuers, audience: url },
  }
}
