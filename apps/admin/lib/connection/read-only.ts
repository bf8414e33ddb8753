import type { Text } from '@holdfast/api/contract/text-fields'
import { create } from 'zustand'

/**
 * The node's sentence while the cluster takes no changes because too few of its nodes are there; otherwise null. Staff's
 * pages ask the node; everybody else learns it from the node's notice, or from the first change that was refused.
 */
export const useReadOnlyReason = create<Text | null>(() => null)

export const noteReadOnly = (reason: Text | null): void => useReadOnlyReason.setState(reason, true)
