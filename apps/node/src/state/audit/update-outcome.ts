const failures = new Set(['update.refused', 'update.failed', 'update.rolled-back'])

/** The outcome of an update's audit event, unless it is the default. It is part of the hash, so all core nodes must agree. */
export const updateOutcome = (action: string): { outcome?: 'refused' } =>
  failures.has(action) ? { outcome: 'refused' } : {}
