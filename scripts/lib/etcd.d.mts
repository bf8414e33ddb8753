// The exports that TypeScript files use. etcd.mjs itself must run on Node.js 20, before the packages are installed.
export const etcdPackage: string
export function fetchedEtcd(root: string): { version: string; program: string } | null
export function fetchEtcd(root: string): Promise<{ version: string; program: string }>
