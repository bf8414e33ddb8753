'use client'

import { useRef } from 'react'
import { api } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'

/**
 * Saves against the version at which a dialog opened. After a conflict, which the dialog reports, saving again uses the newest
 * version, so the input is not lost.
 */
export function useConfigVersion(
  openedAt: number,
): (save: (version: number) => Promise<unknown>) => Promise<void> {
  const version = useRef(openedAt)
  return async (save) => {
    try {
      await save(version.current)
    } catch (error) {
      if (failureOf(error).code === 'conflict') version.current = (await api.alerts.config.query()).version
      throw error
    }
  }
}
