// The exports that TypeScript files use.
export class StepError extends Error {}
export function step<Result>(title: string, work: () => Promise<Result>): Promise<Result>
export function allFinished<Result>(promises: Promise<Result>[]): Promise<Result[]>
export function seconds(ms: number): string
export function run(
  command: string,
  args: string[],
  options?: { cwd?: string; env?: NodeJS.ProcessEnv; show?: boolean },
): Promise<{ status: number; output: string; interrupted: boolean }>
