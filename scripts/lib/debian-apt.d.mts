// The exports that TypeScript files use.
export const suite: string
export function debianMirrors(): { main: string; security: string | undefined }
export function debianSource(uri: string, release: string, component?: string): string
export function debianSources(): string[]
export function withApt<Result>(
  sources: string[],
  work: (apt: { folder: string; config: string }) => Promise<Result>,
): Promise<Result>
