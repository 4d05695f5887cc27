import ipaddr from 'ipaddr.js'

/** True for internet addresses. False for addresses of this machine, its network, and cloud metadata services. */
export function isPublicAddress(address: string): boolean {
  return ipaddr.isValid(address) && ipaddr.process(address).range() === 'unicast'
}

/** True if the host of a URL is a private address or name. Other names must be resolved first. */
export function isPrivateHost({ hostname }: URL): boolean {
  const host = hostname.replace(/^\[|\]$/g, '')
  return ipaddr.isValid(host) ? !isPublicAddress(host) : /(^|\.)localhost\.?$/.test(host)
}
