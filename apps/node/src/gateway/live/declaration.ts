import type { Caller } from '@holdfast/api/contract/calls'
import type { AppRouter } from '@holdfast/api/router'
import type { inferRouterInputs, inferRouterOutputs } from '@trpc/server'
import type { Roster } from '../../services/alarms/duty/roster.ts'
import type { Directory } from '../../state/directory.ts'
import type { Topic } from './topics.ts'

export interface Call<Input = unknown, Result = unknown> {
  input: Input
  caller: Caller
  /** Undefined if the query has failed, or if this process cannot run it. */
  result: Result | undefined
  directory: Directory
  roster: Pick<Roster, 'roles' | 'upcoming'>
  now: number
}

/** Makes a query live: the node runs it again after each change of a topic, and sends a result that differs. */
export interface Declaration<Input = unknown, Result = unknown> {
  on(call: Call<Input, Result>): readonly Topic[]
  /** The times at which the result changes without a commit. Past ones are ignored. */
  at?(call: Call<Input, Result>): readonly (number | null | undefined)[]
  /** For a measurement, whose changes nothing reports: the interval at which it runs again. */
  everyMs?: number
  /** The shortest wait between a change and the next run. */
  delayMs?: number
  /** The interval at which an edge node's clients fetch it, if it is a measurement or the core does not report a topic to edge nodes. */
  edgeIntervalMs?: number
  /** An edge node answers it from its replica, even while its link is up. */
  isLocal?: true
}

type Inputs = inferRouterInputs<AppRouter>
type Results = inferRouterOutputs<AppRouter>
type Path = { [Area in keyof Inputs]: `${Area}.${keyof Inputs[Area] & string}` }[keyof Inputs]
type At<Tree, P> = P extends `${infer Area}.${infer Name}`
  ? Tree[Area & keyof Tree][Name & keyof Tree[Area & keyof Tree]]
  : never

/** By procedure. */
export type Declarations = { readonly [P in Path]?: Declaration<At<Inputs, P>, At<Results, P>> }
