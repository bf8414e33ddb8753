import { type NodeSetting, settingText } from '@holdfast/api/contract/node-config'
import { useRef } from 'react'
import { api, queryClient, trpc } from '../../lib/api.ts'
import { failureOf } from '../../lib/errors.ts'

export const refreshNodeConfig = () => queryClient.invalidateQueries(trpc.nodeConfig.pathFilter())

/**
 * Saves a setting unless someone else has changed it since the dialog opened. The conflict's message names the other value, so a
 * second attempt replaces that value.
 */
export function useChangeSetting(node: string, key: string, shown: string) {
  const expected = useRef(shown)
  return async (value: string | null): Promise<NodeSetting> => {
    try {
      return await api.nodeConfig.set.mutate({ node, key, value, expected: expected.current })
    } catch (error) {
      if (failureOf(error).code === 'conflict') {
        const { settings } = await api.nodeConfig.get.query({ node })
        expected.current = settingText(settings.find((each) => each.key === key)?.configured ?? null)
      }
      throw error
    } finally {
      await refreshNodeConfig()
    }
  }
}
