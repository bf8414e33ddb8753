// The exports that TypeScript files use.
export const etcdPackage: string
export function fetchedEtcd(root: string): { version: string; program: string } | null
export function fetchEtcd(root: string): Promise<{ version: string; program: string }>
