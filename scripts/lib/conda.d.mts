// The exports that TypeScript files use.
export function installKubernetes(root: string): Promise<void>
