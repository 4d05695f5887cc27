import { useEffect, useRef, useState } from 'preact/hooks'
import { apiKey, rejectedKey, rejectedReason } from '../api/client.ts'
import { Icon } from '../components/icon.tsx'
import { self } from '../state/scope.ts'
import { isSignedIn, logIn, provider, readProvider, signIn, signInProblem } from '../state/session.ts'
import { texts } from '../texts.ts'

const t = texts.login

/**
 * Asks people to sign in with the identity provider, or for an API key. The form is compatible with password managers,
 * so a login after a reload takes one click.
 */
export function Login() {
  useEffect(() => void readProvider(), [])
  const [isKeyAsked, setKeyAsked] = useState(false)
  const me = self.value
  const isForEvaluation = me?.role === 'evaluate'
  // The key is not wrong while the node checks it.
  const wasRejected = isForEvaluation || (apiKey.value !== undefined && apiKey.value === rejectedKey.value)
  const issue = isForEvaluation ? t.evaluateOnly(me.name) : isSignedIn.value ? rejectedReason.value : t.wrong
  if (!provider.value) return <main class="login" aria-busy="true" />
  const { issuer, name } = provider.value
  const isKeyShown = isKeyAsked || !issuer || (wasRejected && !isSignedIn.value)
  return (
    <main class="login">
      <div class="card form">
        <Icon name="lock" size={24} />
        <h1>{issuer ? t.signInHeading : t.heading}</h1>
        {wasRejected && (
          <p id="login-fault" class="bad-t">
            {issue}
          </p>
        )}
        {issuer && <SignIn name={name ?? issuer} />}
        {isKeyShown ? (
          <KeyForm isWrong={wasRejected} isPrimary={!issuer} />
        ) : (
          <button type="button" class="link" onClick={() => setKeyAsked(true)}>
            {t.useKey}
          </button>
        )}
      </div>
    </main>
  )
}

function KeyForm({ isWrong, isPrimary }: { readonly isWrong: boolean; readonly isPrimary: boolean }) {
  const [secret, setSecret] = useState('')
  return (
    <form
      class="form"
      onSubmit={(event) => {
        event.preventDefault()
        if (secret.trim() !== '') void logIn(secret.trim())
      }}
    >
      <input
        class="sr"
        type="text"
        name="username"
        autocomplete="username"
        value={location.host}
        tabIndex={-1}
        readOnly
        aria-hidden="true"
      />
      <label class="field">
        <span>{t.label}</span>
        <input
          class="input"
          type="password"
          name="password"
          autocomplete="current-password"
          aria-invalid={isWrong}
          aria-describedby={isWrong ? 'login-fault' : 'login-note'}
          ref={(input) => input?.focus()}
          value={secret}
          onInput={(event) => setSecret(event.currentTarget.value)}
        />
      </label>
      <p id="login-note" class="quiet">
        {t.kept}
      </p>
      <button type="submit" class={isPrimary ? 'btn primary wide' : 'btn wide'}>
        {t.go}
      </button>
    </form>
  )
}

/** The button to sign in with the identity provider. */
function SignIn({ name }: { readonly name: string }) {
  const problem = signInProblem.value
  const button = useRef<HTMLButtonElement>(null)
  useEffect(() => button.current?.focus(), [])
  return (
    <>
      {/* After a failure, people may want to use another account. */}
      <button
        type="button"
        class="btn primary wide"
        ref={button}
        onClick={() => void signIn(problem ? 'login' : undefined)}
      >
        {t.signIn(name)}
      </button>
      {problem && (
        <p class="bad-t" role="alert">
          {problem.message}
        </p>
      )}
    </>
  )
}
