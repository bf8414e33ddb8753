// The exports that TypeScript files use.
export const condaPackages: string[]
export const kubernetesPackages: string[]
export const helmPackage: string
export const passwordListPackage: string
