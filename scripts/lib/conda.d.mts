// The exports that TypeScript files use. conda.mjs itself must run on Node.js 20, before the packages are installed.
export function installKubernetes(root: string): Promise<void>
