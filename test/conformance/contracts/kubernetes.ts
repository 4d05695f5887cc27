import type { Source } from './source.ts'

export const sources: readonly Source[] = [
  {
    name: 'Kubernetes issue 88344, Allow service accounts to read the discovery endpoints',
    url: 'https://github.com/kubernetes/kubernetes/issues/88344',
    read: '2026-12-23',
  },
  {
    name: 'OpenBao, Kubernetes as OIDC provider',
    url: 'https://openbao.org/docs/auth/jwt/oidc-providers/kubernetes/',
    read: '2026-12-23',
  },
]

/** Clusters publish the keys of their tokens only to callers with this role, and reject others with 403. */
export const discoveryRole = 'system:service-account-issuer-discovery'
export const withoutRoleStatus = 403

/** A ConfigMap in every namespace, with the certificate authority of the cluster. */
export const authorityConfigMap = { name: 'kube-root-ca.crt', key: 'ca.crt' } as const
