// The exports that TypeScript files use.
interface Target {
  name: string
  sources: string[]
  withDocuments?: boolean
  results: string[]
}

export const root: string
export const pinnedNode: string
export function toolEnv(): NodeJS.ProcessEnv
export const manual: Target
export const servedManual: string
export function isUiFinished(): boolean
export function runNode(...args: string[]): Promise<void>
export function whenChanged(task: Target & { title: string; work(sum: string): Promise<void> }): Promise<void>
