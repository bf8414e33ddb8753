/** The common form of the duty scenarios. */
import { everyone, Scene } from './scene.ts'
import type { Actor, Stage } from './stage.ts'

export interface Setting extends Stage {
  /** The calendar time at which the scenario is to be played. */
  startAt: number
  newScene(members?: readonly string[]): Promise<Scene>
  /** Converts a calendar time to the ledger's clock. */
  onLedger(at: number): number
}

/** Configures its channel while the facility is healthy. @returns the part that is played under faults */
export type Scenario<Arguments extends unknown[] = []> = (
  setting: Setting,
) => Promise<(...args: Arguments) => Promise<void>>

export function settingOf(stage: Stage, name: string, source: Actor, startAt = stage.now()): Setting {
  let scenes = 0
  return {
    ...stage,
    startAt,
    newScene: (members = everyone) => Scene.create(stage, `${name} ${++scenes}`, source, members),
    onLedger: (at) => at - stage.now() + stage.ledger.now(),
  }
}
