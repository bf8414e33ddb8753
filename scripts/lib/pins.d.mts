// The exports that TypeScript files use. pins.mjs itself must run on Node.js 20, before the packages are installed.
export const condaPackages: string[]
export const kubernetesPackages: string[]
export const olderNodeVersions: string[]
export const helmPackage: string
export const passwordListPackage: string
