// The exports that TypeScript files use. debian.mjs itself must run on Node.js 20, before the packages are installed.
export function installPrograms(runners: string[]): Promise<void>
