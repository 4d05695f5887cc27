/** The package has types, but its `exports` hide them. */
declare module 'cephes' {
  const cephes: {
    /** Resolves when the functions are ready. */
    readonly compiled: Promise<void>
    lgam(x: number): number
    lbeta(a: number, b: number): number
    ndtr(x: number): number
  }
  export default cephes
}
