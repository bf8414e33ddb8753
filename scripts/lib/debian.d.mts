// The exports that TypeScript files use.
export function installPrograms(runners: string[]): Promise<void>
