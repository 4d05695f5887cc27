import { chooseNamespace } from '../state/connection.ts'
import { withScope } from '../state/environment-names.ts'
import { chooseEnvironment, namespace as selected } from '../state/scope.ts'

interface ScopedLinkProps {
  readonly namespace: string
  readonly environment?: string | undefined
  readonly name: string
  readonly path: string
  /** True to leave out the namespace if it is the selected one. */
  readonly isBrief?: boolean
}

/** Links to a screen of any namespace and environment, and selects both. */
export function ScopedLink({ namespace, environment, name, path, isBrief }: ScopedLinkProps) {
  function select(): void {
    if (environment !== undefined) chooseEnvironment(environment)
    if (namespace !== selected.peek()) void chooseNamespace(namespace)
  }
  return (
    <a class="link key" href={withScope(path, namespace, environment)} onClick={select}>
      {!(isBrief && namespace === selected.value) && `${namespace}/`}
      <bdi>{name}</bdi>
    </a>
  )
}
