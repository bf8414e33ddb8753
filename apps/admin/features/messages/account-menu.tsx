'use client'
import type { ComponentType } from 'react'

/** The chat's items of the account menu, in their order. Each renders a `MenuItem` or nothing. */
const items: Record<string, ComponentType> = {
  // name: Component,
}

export const AccountMenuItems = () => Object.entries(items).map(([name, Item]) => <Item key={name} />)
